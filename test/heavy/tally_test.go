// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"testing"

	"github.com/go-sql-driver/mysql"
)

func TestTallyFailsOnARefusalOrWithoutProgress(t *testing.T) {
	for name, test := range map[string]struct {
		results []error
		passes  bool
	}{
		"a failover":     {[]error{nil, mysql.ErrInvalidConn, &mysql.MySQLError{Number: 1290}, nil}, true},
		"no success":     {[]error{mysql.ErrInvalidConn}, false},
		"a memory limit": {[]error{&mysql.MySQLError{Number: 4081}, mysql.ErrInvalidConn, nil}, false},
		"a go-tpc error": {[]error{nil, errors.New("exec INSERT failed Error 1062 (23000): Duplicate entry")}, false},
	} {
		var got tally
		for _, err := range test.results {
			got.record(err)
		}
		if err := got.check(); (err == nil) != test.passes {
			t.Errorf("%s: check() = %v", name, err)
		}
	}
}
