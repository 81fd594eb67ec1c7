// SPDX-License-Identifier: Apache-2.0

package tables

import (
	"context"
	"fmt"
)

// jsonEdits is a function on the source. The text of a JSON document does not show which scalars are dates, decimals or
// binary strings, and the server's parser may round a double differently. For each such scalar, the function returns a
// path and a typed expression, as further arguments of JSON_REPLACE.
const jsonEdits = "mysql.keelson_json_edits"

const createJSONEdits = `CREATE FUNCTION ` + jsonEdits + `(doc JSON) RETURNS LONGBLOB DETERMINISTIC NO SQL
BEGIN
	DECLARE paths JSON DEFAULT JSON_ARRAY('$');
	DECLARE node, members JSON;
	DECLARE path, step, scalar LONGTEXT CHARACTER SET utf8mb4;
	DECLARE edits LONGBLOB DEFAULT '';
	DECLARE typed LONGBLOB;
	DECLARE kind VARCHAR(32) CHARACTER SET ascii;
	DECLARE i INT;
	WHILE JSON_LENGTH(paths) > 0 DO
		SET path = JSON_UNQUOTE(JSON_EXTRACT(paths, '$[last]')), paths = JSON_REMOVE(paths, '$[last]');
		SET node = JSON_EXTRACT(doc, path), kind = JSON_TYPE(node), i = 0;
		IF kind IN ('OBJECT', 'ARRAY') THEN
			SET members = JSON_KEYS(node);
			WHILE i < JSON_LENGTH(node) DO
				SET step = IF(kind = 'ARRAY', CONCAT('[', i, ']'), CONCAT('.', JSON_EXTRACT(members, CONCAT('$[', i, ']'))));
				IF JSON_TYPE(JSON_EXTRACT(node, CONCAT('$', step))) NOT IN ('STRING', 'INTEGER', 'BOOLEAN', 'NULL') THEN
					SET paths = JSON_ARRAY_APPEND(paths, '$', CONCAT(path, step));
				END IF;
				SET i = i + 1;
			END WHILE;
		ELSE
			SET scalar = JSON_UNQUOTE(node);
			SET typed = CASE
				WHEN kind = 'DOUBLE' THEN CONCAT(scalar, IF(LOCATE('e', scalar), '', 'e0'))
				WHEN kind = 'UNSIGNED INTEGER' THEN CONCAT('CAST(', scalar, ' AS UNSIGNED)')
				WHEN kind = 'DECIMAL' THEN CONCAT(scalar, IF(LOCATE('.', scalar), '', '.'))
				WHEN kind = 'DATE' THEN CONCAT('CAST(''', scalar, ''' AS DATE)')
				WHEN kind = 'TIME' THEN CONCAT('CAST(''', scalar, ''' AS TIME(6))')
				WHEN kind IN ('DATETIME', 'TIMESTAMP') THEN CONCAT('CAST(''', scalar, ''' AS DATETIME(6))')
				WHEN kind = 'BLOB' AND scalar LIKE 'base64:type15:%'
					THEN CONCAT('x''', HEX(FROM_BASE64(SUBSTRING(scalar, 15))), '''')
			END;
			IF typed IS NOT NULL AND scalar NOT REGEXP '^(0000|[0-9]{4}-00|[0-9]{4}-[0-9]{2}-00)' THEN
				SET edits = CONCAT(edits, ',_utf8mb4 x''', HEX(path), ''',', typed);
			END IF;
		END IF;
	END WHILE;
	RETURN edits;
END`

// PrepareSource creates the function that Copy needs for JSON columns. The server must be a temporary one.
func PrepareSource(ctx context.Context, db Querier) error {
	if err := Exec(ctx, db, "DROP FUNCTION IF EXISTS "+jsonEdits, createJSONEdits); err != nil {
		return fmt.Errorf("create function %s: %w", jsonEdits, err)
	}
	return nil
}

// jsonEditsOf returns an expression that calls the slow function only for a document that its text does not reproduce.
func jsonEditsOf(column string) string {
	return fmt.Sprintf(`IF(%[1]s IS NULL OR %[1]s = CAST(%[2]s AS JSON) AND JSON_STORAGE_SIZE(%[1]s) = JSON_STORAGE_SIZE(%[2]s)
		AND CAST(CAST(%[2]s AS JSON) AS CHAR) = %[2]s, NULL, %[3]s(%[1]s))`, column, "CAST("+column+" AS CHAR)", jsonEdits)
}
