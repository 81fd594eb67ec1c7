// SPDX-License-Identifier: Apache-2.0

package imported

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/keelson-dev/mysql-operator/internal/follow/importer/accounts"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// originTable is part of the data. In the status, the position could be that of another attempt than the one that an
// instance has cloned.
const originTable = "mysql." + naming.TableImport

// Origin is what the data was copied from.
type Origin struct {
	SourceUUID string   `json:"sourceUUID"`
	GTIDSet    gtid.Set `json:"gtidSet"`
	// NumberingUUID and Checkpoint are set for a source without GTIDs.
	NumberingUUID string `json:"numberingUUID,omitempty"`
	Checkpoint    string `json:"checkpoint,omitempty"`
	// SystemZone is the cluster's name for the source's time zone SYSTEM. Release 0.4.0 did not store it.
	SystemZone string `json:"systemZone,omitempty"`
	// RunsEvents is true if the source's event scheduler was on. The fence may stop it.
	RunsEvents bool              `json:"runsEvents,omitempty"`
	Accounts   []accounts.Record `json:"accounts,omitempty"`
}

// Store creates the record.
func (o Origin) Store(ctx context.Context, db tables.Querier) error {
	text, err := json.Marshal(o)
	if err == nil {
		err = tables.Exec(ctx, db, "CREATE TABLE "+originTable+" (id INT PRIMARY KEY, origin LONGBLOB NOT NULL) ENGINE = InnoDB")
	}
	if err == nil {
		_, err = db.ExecContext(ctx, "INSERT INTO "+originTable+" VALUES (1, ?)", text)
	}
	if err != nil {
		return fmt.Errorf("record the origin of the copy: %w", err)
	}
	return nil
}

// ReadOrigin reads the record. After Release, IsMissing is true for the error.
func ReadOrigin(ctx context.Context, db tables.Querier) (o Origin, _ error) {
	row, err := tables.QueryRow(ctx, db, "SELECT origin FROM "+originTable)
	if err == nil {
		err = json.Unmarshal([]byte(row[0]), &o)
	}
	if err != nil {
		return o, fmt.Errorf("read the origin of the copy: %w", err)
	}
	return o, nil
}

// IsMissing reports whether an error says that a table or its database does not exist.
func IsMissing(err error) bool {
	const noDatabase, noTable = 1049, 1146
	return tables.IsError(err, noDatabase, noTable)
}
