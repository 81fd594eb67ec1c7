// SPDX-License-Identifier: Apache-2.0

package inspect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rehearsal"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout"
	"github.com/keelson-dev/mysql-operator/internal/cluster/rollout/upgrade"
	"github.com/keelson-dev/mysql-operator/internal/instance/client"
	"github.com/keelson-dev/mysql-operator/internal/instance/wire"
	"github.com/keelson-dev/mysql-operator/internal/kube/finding"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/version"
)

// Findings is the result of the checks that precede an update.
type Findings struct {
	Blockers, Pending []string
	// Found is what the user may accept, as is the result of the Rehearsal.
	Found     []upgrade.Finding
	Rehearsal rehearsal.Verdict
	// rehearsing is set while the upgrade waits only for its rehearsal.
	rehearsing string
}

// AwaitAcceptance holds the upgrade unless the cluster's annotation accepts all that was found for a series.
func (f *Findings) AwaitAcceptance(cluster *mysqlv1.MySQLCluster, series string) {
	// Accepting an upgrade without a rehearsal also covers a rehearsal that then finds nothing, but no other.
	own := f.acceptance(cluster, series, cmp.Or(f.Rehearsal.Fingerprint, "unrehearsed"))
	accepted := !own.Blocks(cluster.GetAnnotations())
	if f.Rehearsal == (rehearsal.Verdict{}) {
		own = f.acceptance(cluster, series)
		accepted = accepted || len(f.Found) == 0 || !own.Blocks(cluster.GetAnnotations())
	}
	command := fmt.Sprintf("kubectl annotate --overwrite -n %s mysqlcluster %s %s=%s",
		cluster.GetNamespace(), cluster.GetName(), naming.AnnotationAccept, own.ID)
	switch {
	case len(f.Pending) > 0 || accepted:
	case len(f.Blockers) > 0:
		if f.warning() != "" {
			f.Blockers = append(f.Blockers, "status.rollout.warning has further findings")
		}
	case f.Rehearsal.Running != "":
		f.rehearsing = f.Rehearsal.Running + "; to skip that and accept the findings so far, run: " + command
	default:
		f.Blockers = []string{fmt.Sprintf("applications may fail on MySQL %s; fix the findings in status.rollout.warning, which kubectl mysql status shows, "+
			"or accept them with: %s", series, command)}
	}
}

func (f *Findings) acceptance(cluster *mysqlv1.MySQLCluster, series string, further ...string) finding.Finding {
	facts := []string{string(cluster.GetUID()), series}
	if data := cluster.Status.MySQL; data != nil && data.UpgradeTime != nil { // an acceptance does not outlast a return
		facts = append(facts, data.UpgradeTime.UTC().String())
	}
	for _, one := range f.Found {
		facts = append(facts, one.Facts...)
	}
	return finding.New("upgrade", "", append(facts, further...)...)
}

// AwaitsRehearsal reports whether nothing but the rehearsal holds the upgrade.
func (f *Findings) AwaitsRehearsal() bool { return f.rehearsing != "" }

// Passed reports whether nothing holds the update.
func (f *Findings) Passed() bool { return len(f.Blockers)+len(f.Pending) == 0 && !f.AwaitsRehearsal() }

func (f *Findings) warning() string {
	var lines []string
	for _, one := range f.Found {
		lines = append(lines, one.Message)
	}
	// The cause of a failure can have several lines.
	return strings.TrimSpace(strings.Join(append(lines, strings.Join(strings.Fields(f.Rehearsal.Finding), " ")), "\n"))
}

// Checks returns the findings for package rollout.
func (f *Findings) Checks() rollout.Checks {
	checks := rollout.Checks{
		PreflightFailed: strings.Join(f.Blockers, "; "), PreflightPending: cmp.Or(strings.Join(slices.Compact(f.Pending), "; "), f.rehearsing),
	}
	if len(f.Pending) == 0 {
		checks.Warning = new(f.warning())
	}
	return checks
}

// Settings adds the accounts that a change of settings would lock out. It asks nothing if the change cannot do that.
func (c Cluster) Settings(ctx context.Context, change upgrade.SettingsChange, into *Findings) {
	var errs [2]error
	if change.DisablesNativePlugin() {
		var reply *wire.PreflightReply
		if reply, errs[0] = c.preflight(ctx); len(reply.GetNativeAccounts()) > 0 {
			into.Blockers = append(into.Blockers, upgrade.NativeLockout(reply.GetNativeAccounts()))
		}
	}
	if change.AffectsLogins() {
		var reply *wire.LoginsReply
		reply, errs[1] = askPrimary(c, "logins", func(key client.Key) (*wire.LoginsReply, error) {
			return c.Client.CheckLogins(ctx, key, &wire.LoginsRequest{InitConnect: change.InitConnect()})
		})
		into.Blockers = append(into.Blockers, change.Lockouts(logins(reply))...)
	}
	for _, err := range errs {
		if err != nil {
			into.Pending = append(into.Pending, "the settings may lock out accounts, which cannot be checked yet: "+err.Error()+
				"; to apply other changes first, revert the settings that concern logins")
		}
	}
}

func logins(reply *wire.LoginsReply) upgrade.Logins {
	out := upgrade.Logins{InitConnectError: reply.GetInitConnectError()}
	for _, a := range reply.GetAccounts() {
		out.Accounts = append(out.Accounts, upgrade.Account{
			Name: a.GetName(), Plugin: a.GetPlugin(), Cipher: a.GetCipher(), PasswordAge: time.Duration(a.GetPasswordAgeSeconds()) * time.Second,
			Locked: a.GetLocked(), PatternGrant: a.GetPatternGrant(), Proxy: a.GetProxy(), OnlyRoles: a.GetOnlyRoles(),
		})
	}
	return out
}

func (c Cluster) preflight(ctx context.Context) (*wire.PreflightReply, error) {
	return askPrimary(c, "preflight", func(key client.Key) (*wire.PreflightReply, error) { return c.Client.Preflight(ctx, key) })
}

// Upgrade adds what blocks an upgrade to the next series. facts holds what the spec says.
func (c Cluster) Upgrade(ctx context.Context, facts upgrade.Facts, into *Findings) {
	reply, err := c.preflight(ctx)
	if err == nil {
		facts.NativeAccounts, facts.PreparedXA = reply.GetNativeAccounts(), reply.GetPreparedXa()
		err = c.search(ctx, &facts)
	}
	into.Blockers = append(into.Blockers, upgrade.Blockers(facts)...)
	into.Found = upgrade.Findings(facts)
	if err != nil {
		into.Pending = append(into.Pending, "the upgrade cannot be checked yet: "+err.Error())
	}
}

var errSearching = errors.New("the schema and the recent statements are being searched")

// search asks every member, because each has served other queries. With an error, it still adds what it has found.
func (c Cluster) search(ctx context.Context, facts *upgrade.Facts) (err error) {
	functions := upgrade.RemovedFunctions(facts.To)
	if len(functions) == 0 {
		return nil
	}
	for _, m := range c.Members {
		reply, failure := ask(c, m, "calls", func() (*wire.CallsReply, error) {
			return c.Client.FindCalls(ctx, m.Key, &wire.CallsRequest{Functions: functions, Words: version.ReservedWords(facts.From, facts.To)})
		})
		switch {
		case failure != nil:
			err = failure
		case reply.GetPending():
			err = errSearching
		case !reply.GetComplete():
			facts.Unsearched = append(facts.Unsearched, m.Key.Instance)
		}
		for _, call := range reply.GetCalls() {
			facts.Calls = append(facts.Calls, upgrade.Call{
				Kind: call.GetKind(), Schema: call.GetSchema(), Name: call.GetName(), Word: call.GetWord(), Variable: call.GetVariable(),
			})
		}
	}
	return err
}
