// SPDX-License-Identifier: Apache-2.0

package instancetest

import "testing"

// idle opens connections that each run the statements and stay open.
func (c *crowd) idle(count int, statements ...string) {
	c.w.t.Helper()
	for range count {
		if number := c.refused(); number != 0 {
			c.w.t.Fatalf("connection %d: error %d", len(c.all)+1, number)
		}
		for _, statement := range statements {
			_, err := c.all[len(c.all)-1].ExecContext(c.w.t.Context(), statement)
			c.w.must(err)
		}
	}
}

// Each session that has used a temporary table keeps a block of the pool.
func TestIdleSessionsLeaveRoomForTemporaryTables(t *testing.T) {
	w := newWorld(t, 1)
	w.build(1)
	pool := w.crowd("db-0")
	pool.idle(70, "SELECT 1 UNION SELECT 2")
	defer pool.leave()

	w.connect("db-0").expect("WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3) SELECT SUM(i) FROM n", "6")
}
