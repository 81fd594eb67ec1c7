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

// After returns the finding as one that follows an accepted one, which may be none. Its ID then accepts both, so that a
// retry does not ask again for the first after the annotation has been overwritten.
func (f Finding) After(accepted Finding) Finding {
	if f.ID != "" && accepted.ID != "" {
		f.ID = accepted.ID + "." + f.ID
	}
	return f
}

// Blocks reports whether an operation must wait, given the annotations of its object.
func (f Finding) Blocks(annotations map[string]string) bool {
	value := annotations[naming.AnnotationAccept]
	return f.ID != "" && value != f.ID && !strings.HasPrefix(value, f.ID+".")
}

// Request returns the message with the command that accepts the finding on an object of a kind.
func (f Finding) Request(kind, namespace, name string) string {
	return fmt.Sprintf("%s. To accept this data, run: kubectl annotate --overwrite -n %s %s %s %s=%s",
		f.Message, namespace, strings.ToLower(kind), name, naming.AnnotationAccept, f.ID)
}
