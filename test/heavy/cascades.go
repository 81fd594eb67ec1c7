// SPDX-License-Identifier: Apache-2.0

package main

import (
	"fmt"
	"math/rand/v2"
	"time"
)

// cascades deletes and renumbers projects, each of which has three tasks with one comment. The binlog has only the
// change of the project, so each replica repeats the cascade.
func cascades() activity {
	const slots, cascade = 20, " ON DELETE CASCADE ON UPDATE CASCADE"
	return activity{
		name: "cascade", clients: 1, pause: 100 * time.Millisecond,
		prepare: executing(`CREATE TABLE projects (id BIGINT PRIMARY KEY, slot INT NOT NULL UNIQUE);
			CREATE TABLE tasks (id BIGINT AUTO_INCREMENT PRIMARY KEY, project BIGINT NOT NULL, FOREIGN KEY (project) REFERENCES projects (id)` + cascade + `);
			CREATE TABLE comments (task BIGINT PRIMARY KEY, FOREIGN KEY (task) REFERENCES tasks (id)` + cascade + `)`),
		connect: repeating(func() string {
			return fmt.Sprintf(`BEGIN; DELETE FROM projects WHERE slot = %[2]d; INSERT INTO projects VALUES (%[1]d, %[2]d);
				INSERT INTO tasks (project) VALUES (%[1]d), (%[1]d), (%[1]d); INSERT INTO comments SELECT id FROM tasks WHERE project = %[1]d;
				UPDATE projects SET id = %[3]d WHERE slot = %[4]d; COMMIT`, rand.Int64(), rand.IntN(slots), rand.Int64(), rand.IntN(slots))
		}),
		check: expectingNone("projects with orphaned or missing rows", `SELECT id FROM
			(SELECT id FROM projects UNION ALL SELECT project FROM tasks UNION ALL SELECT project FROM comments LEFT JOIN tasks ON id = task) parts
			GROUP BY id HAVING COUNT(*) <> 7`),
	}
}
