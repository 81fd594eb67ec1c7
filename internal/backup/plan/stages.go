// SPDX-License-Identifier: Apache-2.0

package plan

import "maps"

// Stage is the part of a restore's replay that the source wrote with one set of variables.
type Stage struct {
	Variables map[string]string
	// Extensions are the components and plugins that the source had by the end of the stage's backups.
	Extensions []Extension
	// Backups are incremental backups, and a snapshot for the binlogs that it stores. They precede Binlogs.
	Backups []Manifest
	Binlogs []Binlogs
}

// BaseVariables returns the variables of the full backup. If it has no record of them, the earliest later record is the
// best evidence. Without any, the result is nil.
func (r Restore) BaseVariables() map[string]string {
	for _, backup := range r.Backups {
		if backup.Variables != nil {
			return backup.Variables
		}
	}
	for _, binlogs := range r.Binlogs {
		if binlogs.Variables != nil {
			return binlogs.Variables
		}
	}
	return nil
}

// ReplayBytes measures the input of the replay: the length of the backups that hold binlogs, and the stored size of the
// segments, whose length is not known before they are read.
func (r Restore) ReplayBytes() (bytes int64) {
	for _, backup := range r.replayed() {
		bytes += backup.DataSize
	}
	for _, binlogs := range r.Binlogs {
		for _, segment := range binlogs.Segments {
			bytes += segment.Size
		}
	}
	return bytes
}

// Stages divides what follows the full backup where the variables change. There is always one stage, which may have
// nothing to replay. A backup or a run without a record continues the stage before it.
func (r Restore) Stages(base map[string]string) []Stage {
	stages := []Stage{{Variables: base}}
	with := func(variables map[string]string) *Stage {
		last := &stages[len(stages)-1]
		switch {
		case variables == nil || maps.Equal(variables, last.Variables):
		case len(last.Backups)+len(last.Binlogs) == 0:
			last.Variables = variables
		default:
			stages = append(stages, Stage{Variables: variables})
		}
		return &stages[len(stages)-1]
	}
	for _, backup := range r.replayed() {
		stage := with(backup.Variables)
		stage.Backups = append(stage.Backups, backup)
		for _, extension := range backup.Extensions {
			// CREATE FUNCTION is in the binlog, and would fail if the function existed.
			if extension.Kind == Component || extension.Kind == Plugin {
				stage.Extensions = append(stage.Extensions, extension)
			}
		}
	}
	for _, binlogs := range r.Binlogs {
		stage := with(binlogs.Variables)
		stage.Binlogs = append(stage.Binlogs, binlogs)
	}
	return stages
}
