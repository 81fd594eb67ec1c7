// SPDX-License-Identifier: Apache-2.0

package role

import (
	"testing"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/gtid"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
)

// A replica whose source did not answer said all the same that it waits to be let in.
func TestAReplicaSaysWhyItIsNotLetIn(t *testing.T) {
	source := Answer{ClusterUID: "u", Primary: true, Known: true}
	locked := source
	locked.Locked = []string{"keelson_repl_1"}
	catchesUp := mysql.Status{Channel: mysql.Channel{Receiver: mysql.ReceiverConnected, SourceHost: "host-0"}}
	acknowledges := catchesUp
	acknowledges.ReplicaEnabled = true
	for name, c := range map[string]struct {
		st    mysql.Status
		asker fakeAsker
		want  string // empty: it need not wait
	}{
		"it is let in":                {catchesUp, fakeAsker{"db-0": source}, ""},
		"it is not let in yet":        {catchesUp, fakeAsker{"db-0": locked}, "catching up until db-0 lets this instance in as a member"},
		"the source does not answer":  {catchesUp, fakeAsker{}, "the source db-0 does not answer"},
		"it acknowledges already":     {acknowledges, fakeAsker{}, ""},
		"it follows nobody until now": {mysql.Status{}, fakeAsker{}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			p := &pass{ctx: t.Context(), st: c.st, Engine: &Engine{Asker: c.asker, ClusterUID: "u", Compared: &Comparison{Source: "db-0"}}}
			var got string
			if err := p.awaitAdmission(Replica{Source: "db-0", Host: "host-0", Account: "keelson_repl_1", Acking: true}); err != nil {
				got = err.Error()
			}
			if got != c.want {
				t.Errorf("it waits for %q, want %q", got, c.want)
			}
		})
	}
}

// mysqld deletes its relay logs when it is told of another source while it applies nothing: acknowledged writes were gone with them.
func TestWhenAnotherSourceWouldCostWhatWasReceived(t *testing.T) {
	const source = "11111111-2222-3333-4444-555555555555"
	received, part := gtid.MustParse(source+":1-9"), gtid.MustParse(source+":1-7")
	applies := mysql.Channel{Applier: true}
	for name, c := range map[string]struct {
		channel  mysql.Channel
		memory   Memory
		executed gtid.Set
		want     bool
	}{
		"it applies":                             {applies, Memory{}, part, false},
		"it applies nothing":                     {mysql.Channel{}, Memory{}, part, true},
		"it has just begun again after an error": {applies, Memory{applier: threadRetry{since: time.Now()}}, part, true},
		"it has applied everything":              {mysql.Channel{}, Memory{}, received, false},
		"it was started just now, and has not applied what was there":                  {applies, Memory{applierStarted: time.Now(), backlog: received}, part, true},
		"it was started just now, and has applied what was there, not what came since": {applies, Memory{applierStarted: time.Now(), backlog: part}, part, false},
		"it was started long ago, and has not applied what was there":                  {applies, Memory{applierStarted: time.Now().Add(-provenAfter), backlog: received}, part, false},
	} {
		t.Run(name, func(t *testing.T) {
			c.channel.Configured, c.channel.Received = true, received
			p := &pass{st: mysql.Status{Executed: c.executed, Channel: c.channel}, Engine: &Engine{Memory: &c.memory}}
			if got := p.losesReceived(); got != c.want {
				t.Errorf("losesReceived() = %v", got)
			}
		})
	}
}
