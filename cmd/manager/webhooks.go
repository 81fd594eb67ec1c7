// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"

	"k8s.io/utils/clock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook"

	"github.com/keelson-dev/mysql-operator/internal/controller/webhookcerts"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	webhookv1 "github.com/keelson-dev/mysql-operator/internal/webhook/v1"
)

// servesWebhooks tells whether the API server can reach this process, and has reason to trust it: a process outside a pod
// has no Service, unless somebody who gave it a certificate made one.
func (o *operatorOptions) servesWebhooks() bool {
	return o.webhookPort > 0 && (o.webhookCertPath != "" || o.podNamespace != "")
}

// webhookServer returns the server of the webhooks. Files are read by controller-runtime, which notices when they change;
// without them the certificate is what addKeeper fills served with.
func (o *operatorOptions) webhookServer(served *pki.Store) webhook.Server {
	options := webhook.Options{Port: o.webhookPort, CertDir: o.webhookCertPath, TLSOpts: o.tlsOptions()}
	if o.webhookCertPath == "" {
		options.TLSOpts = append(options.TLSOpts, webhookcerts.Serve(served))
	}

	return webhook.NewServer(options)
}

// addWebhooks serves admission and conversion, on every replica.
func addWebhooks(ctx context.Context, mgr ctrl.Manager, options *operatorOptions, served *pki.Store) error {
	log := ctrl.Log.WithName("setup")
	if !options.servesWebhooks() {
		log.Info("Serving no webhooks: they are switched off, or this is no pod and --webhook-cert-path is not given")

		return nil
	}
	if options.webhookCertPath == "" {
		if err := addKeeper(ctx, mgr, options, served); err != nil {
			return err
		}
	}
	if err := webhookv1.SetupMySQLCluster(mgr); err != nil {
		return err
	}
	if err := mgr.AddReadyzCheck("webhooks", mgr.GetWebhookServer().StartedChecker()); err != nil {
		return fmt.Errorf("add readiness check of webhooks: %w", err)
	}

	return nil
}

// addKeeper makes the certificate before anything starts, and has it kept. An error is no reason to stop serving databases:
// the keeper tries again.
func addKeeper(ctx context.Context, mgr ctrl.Manager, options *operatorOptions, served *pki.Store) error {
	uncached, err := client.NewWithWatch(mgr.GetConfig(), client.Options{Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper()})
	if err != nil {
		return fmt.Errorf("create watching client: %w", err)
	}
	keeper := &webhookcerts.Keeper{Client: uncached, Namespace: options.podNamespace, Clock: clock.RealClock{}, Served: served}
	if _, err := keeper.Reconcile(ctx); err != nil {
		ctrl.Log.WithName("setup").Error(err, "Making the certificate of the webhooks")
	}
	if err := mgr.Add(keeper); err != nil {
		return fmt.Errorf("add keeper of the webhooks' certificate: %w", err)
	}

	return nil
}
