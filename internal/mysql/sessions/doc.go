// SPDX-License-Identifier: Apache-2.0

// Package sessions reads the state of other sessions that they cannot report themselves. A relay needs it to move them.
package sessions
