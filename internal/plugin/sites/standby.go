// SPDX-License-Identifier: Apache-2.0

package sites

import (
	"cmp"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/backup/spec"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

// standbyCluster returns the standby of a primary site that has a stream.
func standbyCluster(primary *mysqlv1.MySQLCluster, o linkOptions) *mysqlv1.MySQLCluster {
	c := &mysqlv1.MySQLCluster{
		APIVersion: mysqlv1.GroupVersion.String(), Kind: "MySQLCluster",
		Namespace: cmp.Or(o.standbyNamespace, primary.Namespace), Name: primary.Name,
		Spec: cli.CopiedSpec(primary, &mysqlv1.RecoverySpec{Standby: true}),
	}
	if origin := primary.Status.Origin; origin != nil { // restored data has its own database and owner
		c.Spec.Bootstrap.InitDB = &mysqlv1.InitDBSpec{Database: origin.Database, Owner: origin.Owner}
	}
	sites, stream := primary.Spec.Sites, o.toSelf
	stream.SecretRef = sites.Peers[0].Stream.SecretRef
	c.Spec.Sites = &mysqlv1.SitesSpec{
		Group: sites.Group, Self: o.peer, Primary: sites.Primary, Service: sites.Service,
		Peers: []mysqlv1.SitePeer{{Name: o.self, Stream: &stream}},
	}
	c.Spec.Sites.Service.NodePort = 0
	setNodePort(&c.Spec.Sites.Service, o.toPeer.Port)
	return c
}

func linkNotes(primary, standby *mysqlv1.MySQLCluster) string {
	return cli.Paragraphs(
		fmt.Sprintf("%s is site %s. With GitOps, copy its spec.sites into your repository.", primary.Name, primary.Spec.Sites.Self),
		cli.Bullets("The standby's manifest omits:", omittedFields(primary)),
		cli.Bullets("Also copy to the standby:", objectsToCopy(standby.Spec)),
		cli.Bullets("Check before you apply it:", fieldsToCheck(primary.Spec, standby.Spec)),
		fmt.Sprintf("The manifest has the link key and the application's password; keep it secret.\n"+
			"Apply it at site %s, where the namespace %s must exist. Then run `%s`.",
			standby.Spec.Sites.Self, standby.Namespace, cli.CommandOn(primary, "sites")))
}

// applicable returns the notes whose condition holds, in a fixed order.
func applicable(notes map[string]bool) []string {
	var list []string
	for note, applies := range notes {
		if applies {
			list = append(list, note)
		}
	}
	slices.Sort(list)
	return list
}

func omittedFields(c *mysqlv1.MySQLCluster) []string {
	_, hasBackups := spec.ForCluster(c)
	return applicable(map[string]bool{
		"spec.backup: to back up the standby, set it with another storagePath": hasBackups,
		"spec.initialSQL: its result is in the data":                           c.Spec.InitialSQL != nil,
		"spec.services.*.nodePort: Kubernetes allocates others":                c.Spec.Services.RW.NodePort != 0 || c.Spec.Services.RO.NodePort != 0,
		"spec.sites.peers[0].archive: add one that names this site's backups":  c.Spec.Sites.Peers[0].Archive != nil,
		"spec.sites.delay: it needs the archive":                               c.Spec.Sites.Delay != nil,
	})
}

func objectsToCopy(standby mysqlv1.MySQLClusterSpec) []string {
	var list []string
	for _, ref := range standby.ImagePullSecrets {
		list = append(list, "Secret "+ref.Name+" (spec.imagePullSecrets)")
	}
	if ref := standby.TLS.SecretRef; ref != nil {
		list = append(list, "Secret "+ref.Name+" (spec.tls.secretRef), with a certificate for the standby's names")
	}
	if standby.PodTemplate != nil && standby.PodTemplate.Spec != nil {
		list = append(list, "any Secrets and other objects that spec.podTemplate names")
	}
	return append(list, "any MySQLDatabases and MySQLUsers, with the Secrets in their passwordSecretRef")
}

// fieldsToCheck lists what may not fit the other site. Annotations are copied nevertheless, because an internal load
// balancer would be public without them.
func fieldsToCheck(primary, standby mysqlv1.MySQLClusterSpec) []string {
	link := standby.Sites.Service
	customized := slices.ContainsFunc([]mysqlv1.ServiceSpec{standby.Services.RW, standby.Services.RO, link},
		func(s mysqlv1.ServiceSpec) bool { return len(s.Annotations)+len(s.LoadBalancerSourceRanges) > 0 })
	randomPort := link.Type == corev1.ServiceTypeNodePort && (link.NodePort == 0 || primary.Sites.Service.NodePort == 0)
	return applicable(map[string]bool{
		"the Services have this site's annotations and source ranges":                                 customized,
		"spec.storage.storageClassName must exist at the standby":                                     standby.Storage.StorageClassName != nil,
		"a port is outside the default node port range; set spec.sites.service.nodePort at that site": randomPort,
	})
}
