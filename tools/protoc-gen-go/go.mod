module github.com/keelson-dev/mysql-operator/tools/protoc-gen-go

go 1.27.5

tool google.golang.org/protobuf/cmd/protoc-gen-go

require google.golang.org/protobuf v1.36.12 // indirect
