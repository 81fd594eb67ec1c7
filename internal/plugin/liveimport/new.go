// SPDX-License-Identifier: Apache-2.0

package liveimport

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// newImport holds the flags with which `import` creates a cluster.
type newImport struct {
	source                              mysqlv1.ImportSource
	initDB                              mysqlv1.InitDBSpec
	version, storage, tlsMode, caSecret string
	replicas                            int32
	config                              []string
	dryRun                              bool
}

func (o *newImport) flags() *pflag.FlagSet {
	flags := pflag.NewFlagSet("import", pflag.ContinueOnError)
	flags.StringVar(&o.source.Host, "host", "", "Create the cluster, and check the server at this host name or IP address.")
	flags.Int32Var(&o.source.Port, "port", 0, "The port of the source. The default is 3306.")
	flags.StringVar(&o.source.SecretRef.Name, "secret", "", "The Secret with the keys username and password of an account on the source.")
	flags.StringVar(&o.version, "version", "", "The MySQL version of the new cluster, such as 8.4.6.")
	flags.StringVar(&o.storage, "storage", "", "The size of each volume, such as 50Gi.")
	flags.Int32Var(&o.replicas, "replicas", mysqlv1.DefaultReplicas, "The number of instances.")
	flags.StringVar(&o.initDB.Database, "database", "", "The database in the Secret NAME-app. The default is app.")
	flags.StringVar(&o.initDB.Owner, "owner", "", "The account in the Secret NAME-app. The default is app.")
	flags.StringArrayVar(&o.config, "config", nil, "A MySQL setting of the new cluster, as KEY=VALUE. Can be repeated.")
	flags.StringVar(&o.tlsMode, "tls-mode", "", "TLS to the source: Disabled, Preferred, Required (the default), VerifyCA or VerifyIdentity.")
	flags.StringVar(&o.caSecret, "ca-secret", "", "The Secret whose key ca.crt holds the CA certificate of the source.")
	flags.BoolVar(&o.dryRun, "dry-run", false, "Print the manifest instead of creating the cluster.")
	return flags
}

// checkCreationFlags requires all or none of a new cluster's flags. Without it, --follow would ignore --dry-run.
func checkCreationFlags(flags *pflag.FlagSet) error {
	creates := flags.Changed("host")
	var errs []error
	flags.VisitAll(func(f *pflag.Flag) {
		switch {
		case f.Changed && !creates:
			errs = append(errs, fmt.Errorf("--%s applies only to a new cluster; add --host or omit it", f.Name))
		case f.Changed && f.Value.String() == "":
			errs = append(errs, fmt.Errorf("--%s is empty; give it a value", f.Name))
		case creates && !f.Changed && slices.Contains([]string{"secret", "version", "storage"}, f.Name):
			errs = append(errs, fmt.Errorf("--host requires --%s", f.Name))
		}
	})
	return errors.Join(errs...)
}

func (o *newImport) spec() (mysqlv1.MySQLClusterSpec, error) {
	spec := mysqlv1.MySQLClusterSpec{
		Replicas: &o.replicas, Version: o.version,
		Bootstrap: &mysqlv1.BootstrapSpec{Recovery: &mysqlv1.RecoverySpec{Import: true}},
		Import:    &mysqlv1.ImportSpec{Source: o.source, Phase: mysqlv1.ImportCheck},
	}
	size, err := resource.ParseQuantity(o.storage)
	if err != nil || size.Sign() <= 0 {
		return spec, fmt.Errorf("--storage %q is not a size such as 50Gi", o.storage)
	}
	spec.Storage.Size, spec.Import.Source.TLS = size, o.tls()
	if o.initDB != (mysqlv1.InitDBSpec{}) {
		spec.Bootstrap.InitDB = &o.initDB
	}
	if len(o.config) > 0 {
		spec.MySQL.Config = map[string]string{}
	}
	for _, setting := range o.config {
		key, value, found := strings.Cut(setting, "=")
		if !found || key == "" {
			return spec, fmt.Errorf("--config %q is not of the form KEY=VALUE", setting)
		}
		spec.MySQL.Config[key] = value
	}
	return spec, nil
}

func (o *newImport) tls() *mysqlv1.ExternalTLS {
	switch mode := mysqlv1.TLSMode(o.tlsMode); {
	case o.caSecret != "":
		return &mysqlv1.ExternalTLS{Mode: mode, CASecretRef: &mysqlv1.ObjectReference{Name: o.caSecret}}
	case mode != "":
		return &mysqlv1.ExternalTLS{Mode: mode}
	}
	return nil
}

func createImport(ctx context.Context, s cli.Session, name string, o importOptions) error {
	spec, err := o.create.spec()
	if err != nil {
		return err
	}
	c := &mysqlv1.MySQLCluster{
		APIVersion: mysqlv1.GroupVersion.String(), Kind: "MySQLCluster",
		Namespace: s.Namespace, Name: name, Spec: spec,
	}
	if o.create.dryRun {
		return s.PrintYAML("", "print the manifest of "+name, c)
	}
	// Without strict validation, the CRD of an older release would drop spec.import.
	if err := s.API.Create(ctx, c, client.FieldValidation(metav1.FieldValidationStrict)); err != nil {
		return fmt.Errorf("create MySQLCluster %s: %w", name, err)
	}
	s.Progress("Created MySQLCluster " + name + ".")
	return watchImport(ctx, s, c, o.timeout, importNeedsUser)
}
