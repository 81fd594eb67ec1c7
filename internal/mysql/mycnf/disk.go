// SPDX-License-Identifier: Apache-2.0

package mycnf

// Shares of the data volume, as divisors. Together the files below take less than half of it.
const (
	redoShare       = 8
	tempShare       = 8
	undoShare       = 16 // for each of the two undo tablespaces
	binlogFileShare = 32
)

// DefaultRedoCapacity returns the default of innodb_redo_log_capacity for a memory limit, which may be 0.
func DefaultRedoCapacity(memory, volume int64) int64 {
	if memory <= 0 {
		memory = assumedLimit
	}
	return redoCapacity(memory, volume)
}

// FormatSize writes bytes as the value of an option.
func FormatSize(bytes int64) string { return size("", bytes).value }

// redoCapacity returns the size of the redo log, which InnoDB allocates in full at startup.
func redoCapacity(memory, volume int64) int64 {
	byMemory := clamp(roundDown(memory/4, 64*miB), 128*miB, 4*giB)
	return withinVolume(volume, redoShare, 32*miB, byMemory)
}

// diskLimits bounds the files whose default size assumes a large disk. Relay log files follow max_binlog_size. Their
// total cannot be limited, because a receiver that stops at the limit no longer acknowledges.
func diskLimits(volume int64) []option {
	out := []option{size("max_binlog_size", withinVolume(volume, binlogFileShare, 8*miB, maxBinlogSize))}
	if volume <= 0 {
		return out
	}
	temp := size("", max(roundDown(volume/tempShare, miB), 32*miB))
	return append(
		out,
		// An undo tablespace is truncated only when it has grown beyond this size.
		size("innodb_max_undo_log_size", withinVolume(volume, undoShare, 32*miB, giB)),
		option{"innodb_temp_data_file_path", "ibtmp1:12M:autoextend:max:" + temp.value},
	)
}

// withinVolume returns a share of the volume between least and most, or most if the size of the volume is unknown.
func withinVolume(volume, share, least, most int64) int64 {
	if volume <= 0 {
		return most
	}
	return clamp(roundDown(volume/share, 8*miB), least, most)
}
