// SPDX-License-Identifier: Apache-2.0

package finding

import (
	"fmt"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Timeout is how long an operation on a serving cluster waits for the user. It holds back other operations meanwhile.
const Timeout = 24 * time.Hour

// maxMessage leaves room for the command in the message of a condition.
const maxMessage = 640

// Finding is something that only the user may accept. The zero value is none.
type Finding struct {
	// ID is the value of naming.AnnotationAccept that accepts it.
	ID string `json:"id"`
	// Message says what was found, and how to avoid it.
	Message string `json:"message"`
}

// New returns a finding whose ID changes with each of the facts, so that an annotation that is left on an object, or
// copied with its manifest, accepts nothing else. The message is not part of the ID, because a release may reword it.
func New(kind, message string, facts ...string) Finding {
	if len(message) > maxMessage {
		message = strings.ToValidUTF8(message[:maxMessage], "") + "..."
	}
	return Finding{ID: kind + "-" + naming.ShortHash(facts...), Message: message}
}

// Blocks reports whether an operation must wait, given the annotations of its object.
func (f Finding) Blocks(annotations map[string]string) bool {
	return f.ID != "" && annotations[naming.AnnotationAccept] != f.ID
}

// Request returns the message with the command that accepts the finding on an object of a kind.
func (f Finding) Request(kind, namespace, name string) string {
	return fmt.Sprintf("%s. To accept this data, run: kubectl annotate --overwrite -n %s %s %s %s=%s",
		f.Message, namespace, strings.ToLower(kind), name, naming.AnnotationAccept, f.ID)
}
