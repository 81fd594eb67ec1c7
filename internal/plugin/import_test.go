// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/testing/golden"
)

const createImportLine = "import new --host db.example.com --secret legacy --version 8.4.6 --storage 50Gi"

// importChange is one update of a cluster by the operator.
type importChange func(*mysqlv1.MySQLCluster)

func atStep(step mysqlv1.ImportStep, reason mysqlv1.Reason) importChange {
	return func(c *mysqlv1.MySQLCluster) {
		c.Status.Import = new(importStatus(c))
		c.Status.Import.Step = step
		status := metav1.ConditionFalse
		if step == mysqlv1.ImportDone {
			status = metav1.ConditionTrue
		}
		meta.SetStatusCondition(&c.Status.Conditions, metav1.Condition{
			Type: string(mysqlv1.ConditionImported), Status: status, Reason: string(reason),
			Message: "message of " + string(reason), ObservedGeneration: c.Generation,
		})
	}
}

var (
	toWaiting = atStep(mysqlv1.ImportFollowing, mysqlv1.ReasonCutoverWaiting)
	toFencing = atStep(mysqlv1.ImportFencing, mysqlv1.ReasonCuttingOver)
	toOpening = atStep(mysqlv1.ImportOpening, mysqlv1.ReasonCuttingOver)
	toDone    = atStep(mysqlv1.ImportDone, mysqlv1.ReasonImportCompleted)
)

func toReady(c *mysqlv1.MySQLCluster) {
	atStep(mysqlv1.ImportFollowing, mysqlv1.ReasonReadyForCutover)(c)
	c.Status.Import.Cutover = &mysqlv1.ImportCutoverStatus{}
}

func toAborted(c *mysqlv1.MySQLCluster) {
	atStep(mysqlv1.ImportFollowing, mysqlv1.ReasonCutoverAborted)(c)
	c.Status.Import.Cutover.Failure = "a prepared XA transaction"
}

func toDiffering(c *mysqlv1.MySQLCluster) {
	atStep(mysqlv1.ImportFollowing, mysqlv1.ReasonTablesDiffer)(c)
	c.Status.Import.Verification = &mysqlv1.ImportVerification{
		Request: c.Annotations[naming.AnnotationVerifyImport], Tables: 9, Compared: 9,
		Mismatches: []mysqlv1.ImportMismatch{{Table: "`shop`.`items`", Message: "a row differs"}},
	}
}

// importing returns a cluster that is ready for the cutover, with the changes applied.
func importing(changes ...importChange) *mysqlv1.MySQLCluster {
	c := healthy()
	c.Spec.Import = &mysqlv1.ImportSpec{Source: mysqlv1.ImportSource{Host: "db.example.com"}}
	c.Spec.Bootstrap = &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Import: true}}
	c.Status.HA.Following = true
	c.Status.Import = &mysqlv1.ImportStatus{
		SourceVersion: "8.0.33", Method: mysqlv1.ImportLogical, LagSeconds: new(int64(1)), Warnings: []string{"a table has no key"},
		Verification: &mysqlv1.ImportVerification{Tables: 9, Compared: 9, CompletionTime: new(ago(time.Hour))},
	}
	toReady(c)
	for _, change := range changes {
		change(c)
	}
	return c
}

// importer stands in for the operator. After the first write, it applies one change after each read, so that a command
// first sees a stale status.
type importer struct {
	changes []importChange
	written bool
	// phases has the phase after each patch.
	phases []string
	// refusal is returned for every patch but the first.
	refusal error
}

func (i *importer) funcs() interceptor.Funcs {
	return interceptor.Funcs{
		Get: func(ctx context.Context, api client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			if err := api.Get(ctx, key, o); err != nil || !i.written || len(i.changes) == 0 {
				return err
			}
			c := o.(*mysqlv1.MySQLCluster).DeepCopy()
			i.changes[0](c)
			i.changes = i.changes[1:]
			return api.Status().Update(ctx, c)
		},
		Patch: i.patch,
	}
}

func (i *importer) patch(ctx context.Context, api client.WithWatch, o client.Object, p client.Patch, _ ...client.PatchOption) error {
	if err := errors.Join(ctx.Err(), i.refusal); err != nil && i.written {
		return err
	}
	c := o.(*mysqlv1.MySQLCluster)
	before := c.Spec.Import.Phase
	if err := api.Patch(ctx, c, p); err != nil {
		return err
	}
	if c.Spec.Import.Phase != before {
		c.Generation++
	}
	i.written, i.phases = true, append(i.phases, string(c.Spec.Import.Phase))
	return api.Update(ctx, c)
}

func importsWith(changes ...importChange) importer { return importer{changes: changes} }

type importCase struct {
	name, line   string
	cluster      *mysqlv1.MySQLCluster
	operator     importer
	succeeds     bool
	phases, says string
}

func runImportCases(t *testing.T, cases []importCase) {
	t.Helper()
	for _, test := range cases {
		t.Run(test.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := run(t, test.operator.funcs(), []client.Object{test.cluster}, "", strings.Fields(test.line)...)
				if phases := strings.Join(test.operator.phases, " "); (r.err == nil) != test.succeeds || phases != test.phases {
					t.Errorf("got %v and the phases %q, want success %t and %q", r.err, phases, test.succeeds, test.phases)
				}
				mustContain(t, r.out+r.reported, test.says)
			})
		})
	}
}

func TestImportWaitsForTheResultOfItsRequest(t *testing.T) {
	checked := atStep(mysqlv1.ImportChecked, mysqlv1.ReasonSourceChecked)
	refused := func(c *mysqlv1.MySQLCluster) {
		atStep(mysqlv1.ImportChecking, mysqlv1.ReasonSourceRefused)(c)
		c.Status.Import.Blockers = []string{"set binlog_format"}
	}
	copying := func(c *mysqlv1.MySQLCluster) {
		atStep(mysqlv1.ImportCopying, mysqlv1.ReasonCopyingSource)(c)
		c.Status.Import.Progress = &mysqlv1.Progress{Stage: "Copying", SecondsLeft: 90}
	}
	equal := func(c *mysqlv1.MySQLCluster) {
		c.Status.Import.Verification.Request = c.Annotations[naming.AnnotationVerifyImport]
	}
	retries := importsWith(atStep(mysqlv1.ImportCopying, mysqlv1.ReasonCopyFailed), copying, toReady)
	runImportCases(t, []importCase{
		{"checked", createImportLine, healthy(), importer{written: true, changes: []importChange{checked}}, true, "", "new --follow"},
		{"blockers", createImportLine, healthy(), importer{written: true, changes: []importChange{refused}}, false, "", "- set binlog_format"},
		{"follow", "import orders --follow --watch", importing(checked), retries, true, "Follow", "1m30s left"},
		{"timeout", "import orders --watch --timeout 1s", importing(copying), importer{}, false, "", "the import continues"},
		{"equal", "import orders --verify", importing(), importsWith(equal), true, "", "have been found equal"},
		{"different", "import orders --verify", importing(), importsWith(toDiffering), false, "", "a row differs"},
	})
}

func TestImportRefusesBadInput(t *testing.T) {
	old := func(c *mysqlv1.MySQLCluster) { c.Status.Import.SourceVersion = "5.7.44-log" }
	runImportCases(t, []importCase{
		{line: "import orders", cluster: healthy(), says: "has no spec.import"},
		{line: "import new --host h", cluster: healthy(), says: "requires --secret"},
		{line: createImportLine + " --host=", cluster: healthy(), says: "--host is empty"},
		{line: createImportLine + " --storage 5GB", cluster: healthy(), says: "not a size"},
		{line: createImportLine + " --config x", cluster: healthy(), says: "KEY=VALUE"},
		{line: "import orders --follow --dry-run", cluster: importing(), says: "only to a new cluster"},
		{line: "import orders --follow", cluster: importing(toDone), says: "cannot be undone"},
		{line: "import orders --way-back", cluster: importing(), says: "only after the cutover"},
		{line: "import orders --way-back", cluster: importing(toDone, old), says: "collation"},
	})
}

func TestImportOutputMatchesGoldenFiles(t *testing.T) {
	local := func(c *mysqlv1.MySQLCluster) { c.Status.Import.Cutover.LocalGTIDSet = source + ":1-5" }
	for _, test := range []importCase{
		{name: "report", line: "import orders", cluster: importing(toDiffering)},
		{name: "status", line: "status orders", cluster: importing()},
		{name: "way-back", line: "import orders --way-back", cluster: importing(toDone, local)},
		{name: "manifest", line: createImportLine + " --dry-run --port 3307 --database shop --ca-secret ca --config sql_mode=A,B", cluster: healthy()},
	} {
		r := run(t, interceptor.Funcs{}, pods(test.cluster), "", strings.Fields(test.line)...)
		golden.Compare(t, "testdata/import/"+test.name+".golden.txt", []byte(r.out+r.reported))
	}
}

func TestCutoverFinishesOrIsWithdrawn(t *testing.T) {
	const line = "cutover orders --yes --timeout 600ms" // three reads
	unverified := func(c *mysqlv1.MySQLCluster) { c.Annotations = map[string]string{naming.AnnotationVerifyImport: "new"} }
	late := importsWith(toFencing, toFencing, toOpening, toDone)
	late.refusal = apierrors.NewInvalid(schema.GroupKind{}, "orders", nil)
	runImportCases(t, []importCase{
		{"done", line, importing(), importsWith(toFencing, toDone), true, "Cutover", "orders-rw.shop.svc:3306"},
		{"done before", line, importing(toDone), importer{}, true, "", "orders-rw"},
		{"unconfirmed", "cutover orders", importing(), importer{}, false, "", "type orders to confirm"},
		{"unverified", line, importing(unverified), importer{}, false, "", "not been verified"},
		{"different", line, importing(toDiffering), importer{}, false, "", "tables differ"},
		{"retry", line, importing(toAborted), importsWith(toReady, toReady, toDone), true, "Follow Cutover", "orders-rw"},
		{"aborted", line, importing(), importsWith(toAborted, toAborted, toReady), false, "Cutover Follow", "XA transaction. The cluster follows"},
		{"timeout", line, importing(), importsWith(toWaiting), false, "Cutover Follow", "message of CutoverWaiting"},
		{"operator down", line, importing(), importsWith(toFencing), false, "Cutover Follow", "may still be read-only"},
		{"opening", line, importing(), importsWith(toOpening), false, "Cutover", "point of no return"},
		{"withdrawn too late", line, importing(), late, true, "Cutover", "Setting the phase back"},
		{"API down", line, importing(), importer{refusal: io.EOF}, false, "Cutover", "may still happen"},
	})
}

func TestInterruptedCutoverIsWithdrawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, interrupt := context.WithCancel(t.Context())
		defer interrupt()
		fake := importsWith(toWaiting, func(*mysqlv1.MySQLCluster) { interrupt() }, toReady)
		s := session{namespace: "shop", api: run(t, fake.funcs(), []client.Object{importing()}, "", "import", "orders").api}
		s.Clock, s.Streams = stillClock{}, genericiooptions.IOStreams{In: strings.NewReader("orders\n"), Out: io.Discard, ErrOut: io.Discard}
		err := s.cutover(ctx, importing(), cutoverOptions{timeout: time.Hour})
		if err == nil || strings.Join(fake.phases, " ") != "Cutover Follow" {
			t.Fatalf("got %v and the phases %v, want a withdrawal", err, fake.phases)
		}
		mustContain(t, err.Error(), "interrupted")
	})
}

func TestOtherCommandsShowTheImport(t *testing.T) {
	mustContain(t, renderWhy(importing(), liveCounts{}, nil, now), "is read-only while it follows another server")
	mustContain(t, carriedOut(importing()).text, "is read-only while it follows another server")
	mustContain(t, consequence(importing(), "orders-0"), "may fall behind")
	mustContain(t, renderWhy(importing(atStep(mysqlv1.ImportDone, mysqlv1.ReasonSourceWritten)), liveCounts{}, nil, now), "$ kubectl mysql import")
}

func TestRestoredClusterImportsNothing(t *testing.T) {
	if c := restoredCluster(importing(), restoreOptions{to: "copy", backup: "b"}); c.Spec.Import != nil || c.Spec.IsImported() {
		t.Errorf("the copy would import the source again: %+v", c.Spec)
	}
}
