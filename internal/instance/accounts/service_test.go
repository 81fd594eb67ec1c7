// SPDX-License-Identifier: Apache-2.0

package accounts

import (
	"slices"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/keelson-dev/mysql-operator/internal/instance/layout"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

func TestCheckPrimaryRequiresAnOpenPrimaryThatGetsAcknowledgements(t *testing.T) {
	for name, change := range map[string]func(*wire.Snapshot){
		"":              func(*wire.Snapshot) {},
		"replica":       func(s *wire.Snapshot) { s.Marker.Role = wire.Role_ROLE_REPLICA },
		"other epoch":   func(s *wire.Snapshot) { s.Marker.Epoch++ },
		"other cluster": func(s *wire.Snapshot) { s.Marker.ClusterUid = "restored" },
		"draining":      func(s *wire.Snapshot) { s.Marker.Drain = true },
		"closing":       func(s *wire.Snapshot) { s.Marker.Open = false },
		"down":          func(s *wire.Snapshot) { s.Server = nil },
		"replica lost":  func(s *wire.Snapshot) { s.Server.Clients = 0 },
	} {
		snapshot := &wire.Snapshot{
			Marker: &wire.Marker{ClusterUid: "c", Epoch: 2, Role: wire.Role_ROLE_PRIMARY, Open: true},
			Server: &wire.Server{Open: true, SourceEnabled: true, WaitFor: 1, Clients: 1},
		}
		change(snapshot)
		if err := checkPrimary(snapshot, &wire.PrimaryTerm{ClusterUid: "c", Epoch: 2}); (err == nil) != (name == "") {
			t.Errorf("%q: checkPrimary() = %v", name, err)
		}
	}
}

func TestOnlyTheOperatorMayCallTheService(t *testing.T) {
	callers := NewService(layout.Paths{}, nil).Services[0].Callers
	for _, method := range wire.Accounts_ServiceDesc.Methods {
		if got := callers[method.MethodName]; !slices.Equal(got, []string{naming.IdentityOperator}) {
			t.Errorf("%s may be called by %v", method.MethodName, got)
		}
	}
}

func TestServiceRefusesReservedNamesAndPrivileges(t *testing.T) {
	if _, err := (&service{}).DropDatabase(t.Context(), &wire.DatabaseRequest{Name: "mysql"}); status.Code(err) != codes.InvalidArgument {
		t.Errorf("DropDatabase(mysql) = %v", err)
	}
	for _, request := range []*wire.UserRequest{
		{Name: "app", Password: []byte("p")},
		{Name: "shop"},
		{Name: "shop", Password: []byte("p"), Grants: []*wire.UserGrant{{Privileges: []string{"CONNECTION_ADMIN"}}}},
	} {
		if checkUser(userOf(request), "app") == nil {
			t.Errorf("%v is allowed", request)
		}
	}
}

func TestServiceReportsBusyWhileDroppingADatabase(t *testing.T) {
	s := &service{}
	s.dropping.Add(1)
	if _, err := s.DropDatabase(t.Context(), &wire.DatabaseRequest{Name: "shop"}); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("DropDatabase() = %v", err)
	}
}
