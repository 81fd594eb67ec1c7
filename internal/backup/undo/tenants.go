// SPDX-License-Identifier: Apache-2.0

package undo

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/keelson-dev/mysql-operator/internal/accounts/grants"
	"github.com/keelson-dev/mysql-operator/internal/mysql/admin"
	"github.com/keelson-dev/mysql-operator/internal/mysql/identifier"
	"github.com/keelson-dev/mysql-operator/internal/mysql/resultset"
	"github.com/keelson-dev/mysql-operator/internal/mysql/tables"
)

// checkReaders fails if a tenant could read a copy but not its original. The owner of the original is that of the
// restored point, because a tenant may have taken the name of a dropped database since.
func (l *load) checkReaders(ctx context.Context, primary resultset.Querier) error {
	now, err := admin.ReadTenants(ctx, primary)
	if len(now) == 0 {
		return err
	}
	then, err := admin.ReadTenants(ctx, l.source)
	if err != nil {
		return err
	}
	folding, err := resultset.Strings(ctx, primary, "SELECT 1 FROM DUAL WHERE @@lower_case_table_names <> 0")
	if err != nil {
		return fmt.Errorf("read lower_case_table_names: %w", err)
	}
	for _, namespace := range slices.Sorted(maps.Keys(now)) {
		tenant := now[namespace]
		r := reader{
			originals: grants.LimitOf(then[namespace].Databases, tenant.Allowed), copies: grants.LimitOf(tenant.Databases, tenant.Allowed),
			server: grants.Server{LowerCaseNames: len(folding) > 0},
		}
		if what, remedy := r.exposure(l.selection); what != "" && !slices.Contains(l.Task.ShareWith, namespace) {
			return refuse("namespace %s could read %s, but did not own the original at the restored point; %s, "+
				"or allow this with spec.shareWith (--share-with %[1]s)", namespace, what, remedy)
		}
	}
	return nil
}

// reader is what one tenant may read at the restored point, and in the cluster.
type reader struct {
	originals, copies grants.Limit
	server            grants.Server
}

func (r reader) gains(from, to tables.Name) bool {
	return r.copies.Reads(to.Database, to.Table, r.server) && !r.originals.Reads(from.Database, from.Table, r.server)
}

// exposure describes the first object that the tenant would gain access to, or returns "".
func (r reader) exposure(s *selection) (what, remedy string) {
	const elsewhere = "restore into another database"
	for _, i := range s.items {
		if r.gains(i.Name, i.final) {
			return "the restored table " + i.final.String(), elsewhere
		}
		if r.gains(i.Name, i.staged) {
			return "the staging table " + i.staged.String(), "narrow the databasePattern in its allowedGrants"
		}
	}
	for _, d := range s.databases { // a view or a routine shows rows with the privileges of its definer
		if len(d.programs) > 0 && r.gains(tables.Name{Database: d.source}, tables.Name{Database: d.name}) {
			return "the restored database " + identifier.Quote(d.name), elsewhere
		}
	}
	return "", ""
}
