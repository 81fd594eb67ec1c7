// SPDX-License-Identifier: Apache-2.0

// Package activity defines the JSON that `manager top` prints in an instance's pod for `kubectl mysql top`. The two can
// be of different releases, so keys may only be added. No text in it contains a literal.
package activity
