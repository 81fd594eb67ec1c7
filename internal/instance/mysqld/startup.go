// SPDX-License-Identifier: Apache-2.0

package mysqld

import (
	"maps"
	"path/filepath"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
	"github.com/keelson-dev/mysql-operator/internal/mysql/timezone"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// splitSettings returns the settings for my.cnf, and the part of the init file that applies those that depend on the
// data. The init file runs before the server accepts connections, and writes no binlog.
func splitSettings(s mycnf.Settings) (forFile mycnf.Settings, initFile string, err error) {
	zones, err := timezone.Statements()
	if err != nil {
		return s, "", err
	}
	statements := []string{mysql.CreateGenerationTable, mysql.IgnoreMappedTables}
	for _, d := range mycnf.GenerationDefaults(s) {
		statements = append(statements, mysql.SetByGeneration(d.Name, d.Current, d.Legacy))
	}
	if mycnf.LimitsRows(s.Config) {
		statements = append(statements, mysql.CountRowsAndSorts)
	}
	statements = append(statements, zones...)
	// mysqld resolves the option before it runs the init file, and would not start while the tables are empty.
	const option = "default_time_zone"
	if zone, _ := mycnf.Value(s.Config, option); timezone.Known(zone) {
		statements = append(statements, mysql.SetTimeZone(zone))
		s.Config = maps.Clone(s.Config)
		delete(s.Config, option)
		delete(s.Config, "loose_"+option)
	}
	return s, strings.Join(statements, ";\n") + ";\n", nil
}

// charsetOf returns the options that give the server the character set of the settings, or else the one that the data
// records. Data without either has the default of the build, which initFile records if another image could change it.
func charsetOf(datadir string, s mycnf.Settings) (options []string, initFile string) {
	var recorded string
	for _, charset := range []string{mysql.OlderCharset, mysql.DefaultCharset} {
		if layout.Exists(filepath.Join(datadir, mysql.CharsetFile(charset))) {
			recorded = charset
		}
	}
	if options = mycnf.CollationFlags(s, recorded); len(options) == 0 {
		initFile = mysql.KeepOlderCharset()
	}
	return options, initFile
}

// foreignKeysOf returns the option that keeps InnoDB's foreign keys, and the statement that records them, unless the
// data has been used on MySQL 9.7 without them.
func foreignKeysOf(datadir string, s mycnf.Settings, server version.MySQL, id Identity) (options []string, initFile string) {
	const firstMajor = 9
	if server.Major < firstMajor || id.Converting || layout.Exists(filepath.Join(datadir, mysql.NativeKeysFile)) {
		return mycnf.NativeKeysFlags(s), mysql.RecordNativeKeys() + ";\n"
	}
	return nil, ""
}
