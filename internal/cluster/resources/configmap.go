// SPDX-License-Identifier: Apache-2.0

package resources

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/mysql/mycnf"
)

// ConfigMap returns the ConfigMap with the MySQL settings. The instance renders my.cnf from it, because only the
// instance knows its exact mysqld version.
func ConfigMap(in Input) (*corev1ac.ConfigMapApplyConfiguration, error) {
	text, err := settings(in.Cluster)
	if err != nil {
		return nil, err
	}
	return corev1ac.ConfigMap(naming.ConfigMap(in.Cluster.Name), in.Cluster.Namespace).
		WithLabels(Labels(in.Cluster)).
		WithOwnerReferences(Owner(in.Cluster)).
		WithData(map[string]string{naming.SettingsKey: string(text)}), nil
}

// Settings returns the settings that a new pod of the cluster gets.
func Settings(cluster *mysqlv1.MySQLCluster) mycnf.Settings {
	config := mycnf.Merge(cluster.Spec.MySQL.Config, cluster.Spec.MySQL.MyCnf)
	monitoring := cluster.Spec.Monitoring
	if monitoring.SlowQueryTime != nil {
		config = mycnf.WithSlowLog(config, monitoring.SlowQueryTime.Duration)
	}
	return mycnf.Settings{
		Version: cluster.Spec.Version, Config: config, Components: cluster.Spec.MySQL.Components, TopQueries: monitoring.TopQueries,
	}
}

// settings returns the content of the ConfigMap. Keys are sorted, so equal settings produce equal text.
func settings(cluster *mysqlv1.MySQLCluster) ([]byte, error) {
	text, err := json.Marshal(Settings(cluster))
	if err != nil {
		return nil, fmt.Errorf("write MySQL settings: %w", err)
	}
	return text, nil
}

// configHash returns a hash of the settings, so that a changed setting changes the pod template.
func configHash(cluster *mysqlv1.MySQLCluster) (string, error) {
	text, err := settings(cluster)
	if err != nil {
		return "", err
	}
	const enough = 8 // bytes; it only has to distinguish versions of one cluster's settings
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:enough]), nil
}

// FixedSettings returns the settings that every server needs that opens or clones the cluster's data.
func FixedSettings(cluster *mysqlv1.MySQLCluster) map[string]string {
	fixed := mycnf.Fixed(mycnf.Merge(cluster.Spec.MySQL.Config, cluster.Spec.MySQL.MyCnf))
	if len(fixed) == 0 {
		return nil
	}
	return fixed
}

// RecordedVariables returns the other settings of the cluster that affect stored data.
func RecordedVariables(cluster *mysqlv1.MySQLCluster) map[string]string {
	return mycnf.Recorded(mycnf.Merge(cluster.Spec.MySQL.Config, cluster.Spec.MySQL.MyCnf))
}
