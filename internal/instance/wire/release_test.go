// SPDX-License-Identifier: Apache-2.0

package wire_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

const (
	goldenDir = "testdata"
	asText    = ".golden.json"
	asBytes   = ".golden.hex"
)

// release returns the version under development. Its messages may still change; those of earlier versions are deployed
// and are never rewritten.
func release(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile("../../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	found := regexp.MustCompile(`(?m)^VERSION \?= (\S+)$`).FindSubmatch(text)
	if found == nil {
		t.Fatal("the Makefile names no VERSION")
	}
	return string(found[1])
}

func TestMessagesOfThisRelease(t *testing.T) {
	dir := filepath.Join(goldenDir, release(t))
	wanted := map[string]bool{}
	for name, m := range examples() {
		file := filepath.Join(dir, name)
		wanted[file+asText], wanted[file+asBytes] = true, true
		golden.Compare(t, file+asText, text(t, m))
		golden.Compare(t, file+asBytes, lines(marshal(t, m)))
	}
	golden.NoOrphans(t, dir, wanted)
}

// Two releases talk to each other during every upgrade. A message of an earlier release must still decode to the same
// content, and encode to the same bytes.
func TestMessagesOfEveryReleaseAreUnderstood(t *testing.T) {
	files, err := filepath.Glob(filepath.Join(goldenDir, "*", "*"+asBytes))
	if err != nil {
		t.Fatal(err)
	}
	if len(files) == 0 {
		t.Fatal("no release has messages")
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(file, asBytes), func(t *testing.T) {
			raw := golden.Hex(t, file)
			example, known := examples()[strings.TrimSuffix(filepath.Base(file), asBytes)]
			if !known {
				t.Fatal("the message has no example; keep the examples of earlier releases")
			}
			m := example.ProtoReflect().New().Interface()
			if err := proto.Unmarshal(raw, m); err != nil {
				t.Fatal(err)
			}
			want, err := os.ReadFile(strings.TrimSuffix(file, asBytes) + asText) // never rewritten, even with -update
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(string(want), string(text(t, m))); diff != "" {
				t.Errorf("the decoded message changed (-then +now):\n%s", diff)
			}
			if again := marshal(t, m); !bytes.Equal(again, raw) {
				t.Errorf("the message is now encoded as\n%swant\n%s", lines(again), lines(raw))
			}
		})
	}
}

// A field that is in no example could be renumbered unnoticed.
func TestExamplesHaveEveryField(t *testing.T) {
	seen := map[protoreflect.FullName]bool{}
	for _, m := range examples() {
		collect(m.ProtoReflect(), seen)
	}
	all := wire.File_wire_proto.Messages()
	for i := range all.Len() {
		fields := all.Get(i).Fields()
		for j := range fields.Len() {
			if name := fields.Get(j).FullName(); !seen[name] {
				t.Errorf("no example has %s", name)
			}
		}
	}
}

func collect(m protoreflect.Message, seen map[protoreflect.FullName]bool) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		seen[f.FullName()] = true
		switch {
		case f.Message() == nil, f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				collect(v.List().Get(i).Message(), seen)
			}
		default:
			collect(v.Message(), seen)
		}
		return true
	})
}

func marshal(t *testing.T, m proto.Message) []byte {
	t.Helper()
	raw, err := proto.MarshalOptions{Deterministic: true}.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// text formats the message as JSON. It normalizes the whitespace, which the library varies on purpose.
func text(t *testing.T, m proto.Message) []byte {
	t.Helper()
	if len(m.ProtoReflect().GetUnknown()) > 0 {
		t.Error("the message has unknown fields")
	}
	raw, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := json.Indent(&out, raw, "", "  "); err != nil {
		t.Fatal(err)
	}
	out.WriteByte('\n')
	return out.Bytes()
}

// lines writes bytes as hexadecimal digits, 32 bytes a line.
func lines(raw []byte) []byte {
	var out bytes.Buffer
	for len(raw) > 0 {
		n := min(32, len(raw))
		out.WriteString(hex.EncodeToString(raw[:n]) + "\n")
		raw = raw[n:]
	}
	return out.Bytes()
}
