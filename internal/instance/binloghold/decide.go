// SPDX-License-Identifier: Apache-2.0

package binloghold

import (
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
)

// fullPercent is the volume usage at which the hold is suspended. It is above the 80% at which a volume is expanded.
const fullPercent = 90

// hold is the operator's most recent request.
type hold struct {
	enabled  bool
	archived gtid.Set
}

// file is one binlog file.
type file struct {
	name string
	// age is the time since the last write, by which mysqld expires a file.
	age time.Duration
	// transactions is nil if the file has not been read or is unreadable.
	transactions *gtid.Set
}

// facts is the input of decide.
type facts struct {
	hold
	// purgeConfigured is false if spec.mysql.config turns binlog_expire_logs_auto_purge off.
	purgeConfigured bool
	// expiry is binlog_expire_logs_seconds. With zero, no file expires.
	expiry time.Duration
	// usedBytes and sizeBytes describe the volume. They are zero until it has been measured.
	usedBytes, sizeBytes int64
	// files are oldest first. The last one is being written.
	files []file
}

// decision is the state that mysqld should be in.
type decision struct {
	// autoPurge is the value of binlog_expire_logs_auto_purge.
	autoPurge bool
	// purgeTo is the oldest file to keep, or empty if there is nothing to purge.
	purgeTo string
}

// decide never purges a file that mysqld would have kept without the hold.
func decide(f facts) decision {
	d := decision{autoPurge: f.purgeConfigured && (!f.enabled || f.aboutToFill())}
	if !f.enabled {
		return d
	}
	// mysqld expires files only at a rotation, which may come too late for a volume that is about to fill.
	for i := 0; i < len(f.files)-1 && f.mayPurge(f.files[i]); i++ {
		d.purgeTo = f.files[i+1].name
	}
	return d
}

func (f facts) aboutToFill() bool {
	return f.sizeBytes > 0 && f.usedBytes*100 >= f.sizeBytes*fullPercent
}

func (f facts) expired(one file) bool {
	return f.purgeConfigured && f.expiry > 0 && one.age > f.expiry
}

func (f facts) mayPurge(one file) bool {
	return f.expired(one) && (f.aboutToFill() || one.transactions != nil && f.archived.Contains(*one.transactions))
}
