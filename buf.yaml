version: v2
modules:
  - path: internal/instance/wire
lint:
  use: [STANDARD]
  except:
    - PACKAGE_DIRECTORY_MATCH    # the Go package lies in internal/instance/wire
    - PACKAGE_VERSION_SUFFIX
    - SERVICE_SUFFIX             # keelson.wire.v1.Instance is what it is called everywhere
    - RPC_REQUEST_STANDARD_NAME  # orders are named for what they are
    - RPC_RESPONSE_STANDARD_NAME
    - RPC_REQUEST_RESPONSE_UNIQUE
  ignore_only:
    ENUM_ZERO_VALUE_SUFFIX: [internal/instance/wire/settings.proto] # a missing reply means that the change is in progress
breaking:
  use: [WIRE]
