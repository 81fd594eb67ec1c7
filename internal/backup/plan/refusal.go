// SPDX-License-Identifier: Apache-2.0

package plan

import "fmt"

// RefusalError explains why the stored data cannot satisfy a request. Repeating the request does not help.
type RefusalError struct{ Message string }

func (e RefusalError) Error() string { return e.Message }

func refuse(format string, args ...any) error {
	return RefusalError{Message: fmt.Sprintf(format, args...)}
}
