// SPDX-License-Identifier: Apache-2.0

package instancetest

import (
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
)

// administer runs the statements of the account controllers on the primary.
func (w *world) administer(work func(*admin.Session) error) {
	w.t.Helper()
	password := func() (string, error) { return w.secrets[naming.KeyManagerPassword], nil }
	db, err := mysql.OpenPool(w.instances[w.ha.primary].setup.Paths.Socket(), naming.AccountManager, password, 1)
	w.must(err)
	defer func() { w.must(db.Close()) }()
	s, err := admin.Open(w.t.Context(), db, func() error { return nil })
	w.must(err)
	defer s.Close()
	w.must(work(s))
}

func TestWithdrawnEventsStayStoppedAcrossSwitchover(t *testing.T) {
	w := newWorld(t, 2)
	w.build(2)
	w.createEvents("on")
	w.awaitEventRuns()
	first, second, red := w.admin("db-0"), w.admin("db-1"), []string{"red"}
	w.administer(func(s *admin.Session) error { // the operator's own accounts must not make the name taken
		return s.WithName(t.Context(), admin.Requester{Namespace: "red", Tenant: true}, admin.Name{Kind: admin.KindDatabase, Text: "red"},
			func() error { return nil })
	})
	first.exec("INSERT INTO mysql.keelson_owners (kind, name, namespace) VALUES ('database', 'app', 'red')")
	w.administer(func(s *admin.Session) error { return s.RecordWithdrawn(t.Context(), red, nil) })
	const enabled = "SELECT COUNT(*) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'"
	w.eventually("the event has stopped", func() bool { return first.query(enabled) == "0" })

	w.changePrimary()
	w.eventually("the new primary runs its scheduler", func() bool { return second.query("SELECT @@event_scheduler") == "ON" })
	if second.query(enabled) != "0" {
		t.Errorf("the events on the new primary are %s", second.query(eventStates))
	}
	w.administer(func(s *admin.Session) error { return s.RecordWithdrawn(t.Context(), nil, red) })
	w.awaitEventRuns()
}
