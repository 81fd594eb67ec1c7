// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis"
	"github.com/keelson-dev/mysql-operator/internal/observability/diagnosis/collect"
)

func reportCommand(open opener) *cobra.Command {
	return &cobra.Command{
		Use:   "report NAME [INSTANCE]",
		Short: "Collect a diagnosis report",
		Long: `Print a diagnosis report about one instance or about all, as YAML: the probable cause of a failure, container states,
pod events, the last log lines, the PVC, the node, the operator's recent decisions, exhausted connections, lock pile-ups
and the last deadlock. Secrets and SQL literals are omitted. The command works while the operator is down.`,
		Example:           "  kubectl mysql report my-cluster > report.yaml",
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: complete(open, true),
		RunE: onCluster(open, func(ctx context.Context, s session, cluster *mysqlv1.MySQLCluster, args []string) error {
			return s.diagnose(ctx, cluster, args)
		}),
	}
}

func (s session) diagnose(ctx context.Context, c *mysqlv1.MySQLCluster, args []string) error {
	names := slices.Compact(slices.Sorted(slices.Values(podNames(c))))
	if len(args) > 0 {
		if err := checkOneOf(c, names, args[0]); err != nil {
			return err
		}
		names = args
	}
	collector := collect.Collector{
		Reader: s.api,
		OpenLog: func(ctx context.Context, pod client.ObjectKey, o *corev1.PodLogOptions) (io.ReadCloser, error) {
			return s.OpenLog(ctx, s.flags, pod, o)
		},
	}
	var all []diagnosis.InstanceFacts
	for _, name := range names {
		facts := collector.Instance(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name})
		for _, problem := range facts.Unavailable {
			s.progress(fmt.Sprintf("Warning: the report about %s lacks the %s", name, problem))
		}
		all = append(all, facts)
	}
	text, err := yaml.Marshal(struct {
		diagnosis.Report

		Sessions []sessionFindings `json:"sessions,omitempty"`
	}{diagnosis.Build(s.Clock.Now(), c, all), s.checkSessions(ctx, c, names)})
	if err != nil {
		return fmt.Errorf("encode the report: %w", err)
	}
	if _, err := s.Streams.Out.Write(text); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	return nil
}
