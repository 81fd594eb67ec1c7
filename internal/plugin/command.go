// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
)

// pollInterval is how often a waiting command polls the API server.
const pollInterval = 250 * time.Millisecond

// Tool holds the dependencies of the commands.
type Tool struct {
	Streams genericiooptions.IOStreams
	Clock   clock.Clock
	Version string
	// Connect creates a client from the user's flags and kubeconfig.
	Connect func(genericclioptions.RESTClientGetter, genericiooptions.IOStreams) (client.Client, error)
	// ReadMetrics reads an instance's metrics through the API server.
	ReadMetrics func(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName) ([]byte, error)
	// Exec runs a command in a pod.
	Exec func(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName, Process) error
	// OpenLog opens the log of an instance's container.
	OpenLog func(context.Context, genericclioptions.RESTClientGetter, types.NamespacedName, *corev1.PodLogOptions) (io.ReadCloser, error)
}

// session is one run of a command.
type session struct {
	Tool
	api       client.Client
	namespace string
	flags     genericclioptions.RESTClientGetter
}

// Connect implements Tool.Connect.
func Connect(flags genericclioptions.RESTClientGetter, streams genericiooptions.IOStreams) (client.Client, error) {
	config, err := flags.ToRESTConfig()
	if err != nil {
		return nil, fmt.Errorf("read kubeconfig: %w", err)
	}
	config.WarningHandler = rest.NewWarningWriter(streams.ErrOut, rest.WarningWriterOptions{Deduplicate: true})
	scheme, err := newScheme()
	if err != nil {
		return nil, err
	}
	return client.New(config, client.Options{Scheme: scheme})
}

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("build scheme: %w", err)
	}
	if err := mysqlv1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("build scheme: %w", err)
	}
	return scheme, nil
}

// Command returns the root command of `kubectl mysql`.
func (t Tool) Command() *cobra.Command {
	flags := genericclioptions.NewConfigFlags(true)
	root := &cobra.Command{
		Use:   "kubectl-mysql",
		Short: "Manage the MySQLClusters of the Keelson MySQL Operator",
		Long: `Manage the MySQLClusters of the Keelson MySQL Operator.

Every command takes the name of a MySQLCluster. Commands that show information read the status that the operator wrote.
Commands that change something send a request, which the operator executes or rejects with a reason.`,
		Annotations:  map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl mysql"},
		Version:      t.Version,
		SilenceUsage: true,
	}
	root.SetIn(t.Streams.In)
	root.SetOut(t.Streams.Out)
	root.SetErr(t.Streams.ErrOut)
	flags.AddFlags(root.PersistentFlags())
	root.PersistentFlags().VisitAll(func(f *pflag.Flag) {
		// The other kubectl flags also work, but would clutter the help of every command.
		f.Hidden = !slices.Contains([]string{"namespace", "context", "kubeconfig"}, f.Name)
	})
	open := func() (session, error) { return t.open(flags) }
	root.AddCommand(statusCommand(open), whyCommand(open), promoteCommand(open), restartCommand(open),
		fenceCommand(open), unfenceCommand(open), backupCommand(open), backupsCommand(open), restoreCommand(open),
		historyCommand(open), shellCommand(open), logsCommand(open), topCommand(open), reportCommand(open), adviseCommand(open),
		importCommand(open), cutoverCommand(open), sitesCommand(open), sessionsCommand(open), killCommand(open))
	return root
}

// opener connects when a command runs, not when its help is shown.
type opener func() (session, error)

func (t Tool) open(flags genericclioptions.RESTClientGetter) (session, error) {
	namespace, _, err := flags.ToRawKubeConfigLoader().Namespace()
	if err != nil {
		return session{}, fmt.Errorf("read kubeconfig: %w", err)
	}
	api, err := t.Connect(flags, t.Streams)
	return session{Tool: t, api: api, namespace: namespace, flags: flags}, err
}

func (s session) cluster(ctx context.Context, name string) (*mysqlv1.MySQLCluster, error) {
	cluster := &mysqlv1.MySQLCluster{}
	err := s.api.Get(ctx, types.NamespacedName{Namespace: s.namespace, Name: name}, cluster)
	switch {
	case meta.IsNoMatchError(err):
		return nil, fmt.Errorf("the MySQLCluster CRD was not found; check that the operator is installed: %w", err)
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("MySQLCluster %s was not found in namespace %s: %w", name, s.namespace, err)
	case err != nil:
		return nil, fmt.Errorf("read MySQLCluster %s: %w", name, err)
	}
	return cluster, nil
}

// onCluster runs a command on the cluster that its first argument names.
func onCluster(open opener, run func(context.Context, session, *mysqlv1.MySQLCluster, []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		s, err := open()
		if err != nil {
			return err
		}
		cluster, err := s.cluster(cmd.Context(), args[0])
		if err != nil {
			return err
		}
		return run(cmd.Context(), s, cluster, args[1:])
	}
}

// until polls until poll is done or the timeout expires. Transient API errors are retried, because the node failure
// that caused a failover may also affect the API server.
func (s session) until(ctx context.Context, timeout time.Duration, poll func(context.Context) (done bool, err error)) error {
	return wait.PollUntilContextTimeout(ctx, pollInterval, timeout, true, func(ctx context.Context) (bool, error) {
		done, err := poll(ctx)
		if err != nil && !apierrors.IsNotFound(err) && !apierrors.IsForbidden(err) && !apierrors.IsUnauthorized(err) {
			return false, nil
		}
		return done, err
	})
}

// pause waits for d. It returns false if the user interrupts it.
func (s session) pause(ctx context.Context, d time.Duration) bool {
	timer := s.Clock.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C():
		return true
	case <-ctx.Done():
		return false
	}
}

func (s session) print(text string) { _, _ = fmt.Fprintln(s.Streams.Out, text) }

// progress writes a progress message to stderr.
func (s session) progress(text string) { _, _ = fmt.Fprintln(s.Streams.ErrOut, text) }

// complete completes cluster names and, for commands that take one, instance names.
func complete(open opener, instances bool) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		const nothingElse = cobra.ShellCompDirectiveNoFileComp
		s, err := open()
		switch {
		case err != nil:
			return nil, nothingElse
		case len(args) == 0:
			return s.clusterNames(cmd.Context()), nothingElse
		case len(args) == 1 && instances:
			if cluster, err := s.cluster(cmd.Context(), args[0]); err == nil {
				return instanceNames(cluster), nothingElse
			}
		}
		return nil, nothingElse
	}
}

func (s session) clusterNames(ctx context.Context) []string {
	list := &mysqlv1.MySQLClusterList{}
	if err := s.api.List(ctx, list, client.InNamespace(s.namespace)); err != nil {
		return nil
	}
	names := make([]string, 0, len(list.Items))
	for _, c := range list.Items {
		names = append(names, c.Name)
	}
	return names
}
