// SPDX-License-Identifier: Apache-2.0

package sites

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	mysqlv1 "github.com/keelson-dev/mysql-operator/api/v1"
	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/plugin/cli"
)

const (
	minLinkKey = 32
	// minNodePort and maxNodePort are the default range of Kubernetes.
	minNodePort, maxNodePort = 30000, 32767
)

// linkOptions are the flags of `sites link`.
type linkOptions struct {
	self, peer, group, standbyNamespace string
	// toSelf and toPeer are the addresses in --host and --peer-host.
	toSelf, toPeer mysqlv1.SiteStream
	serviceType    corev1.ServiceType
}

func linkCommand(open cli.Opener) *cobra.Command {
	var o linkOptions
	command := &cobra.Command{
		Use:   "link NAME",
		Short: "Make a cluster the primary site, and print the manifest of its standby",
		Long: `Create the link Secret, add spec.sites to a cluster, and print the manifest of its standby.

The output has the link Secret and the application's password, so keep it secret. Run the command again to print the
manifest again, or to change an address.`,
		Example: `  kubectl mysql sites link my-cluster --self east --peer west \
    --host east.example.com --peer-host west.example.com --service-type LoadBalancer > west.yaml`,
		PreRunE: func(*cobra.Command, []string) error { return errors.Join(o.checkNames(), o.checkHosts()) },
		RunE:    open.OnCluster(o.run),
	}
	flags := command.Flags()
	flags.StringVar(&o.self, "self", "", "The name of this site. Required.")
	flags.StringVar(&o.peer, "peer", "", "The name of the standby's site. Required.")
	flags.Func("host", "The `HOST[:PORT]` at which the standby reaches this site's Service NAME-source. Required.", addressFlag(&o.toSelf))
	flags.Func("peer-host", "The `HOST[:PORT]` at which this site reaches the standby's. Required.", addressFlag(&o.toPeer))
	flags.Func("service-type", "The `type` of both Services: ClusterIP (the default), NodePort or LoadBalancer.", o.setServiceType)
	flags.StringVar(&o.standbyNamespace, "standby-namespace", "", "The namespace of the standby. The default is the cluster's.")
	flags.StringVar(&o.group, "group", "", "The name of the pair of sites. The default is the cluster's name.")
	return command
}

func addressFlag(stream *mysqlv1.SiteStream) func(string) error {
	return func(text string) error {
		host, port, err := net.SplitHostPort(text)
		if err != nil {
			host = text
		}
		number, badPort := strconv.ParseUint(port, 10, 16)
		isName := len(validation.IsDNS1123Subdomain(strings.TrimSuffix(strings.ToLower(host), "."))) == 0
		if !isName && net.ParseIP(host) == nil || err == nil && (badPort != nil || number == 0) {
			return errors.New("use a DNS name or an IP address, and optionally a port from 1 to 65535, " +
				"such as db.example.com:7306 or [2001:db8::1]:7306")
		}
		*stream = mysqlv1.SiteStream{Host: host, Port: int32(number)}
		return nil
	}
}

func (o *linkOptions) setServiceType(text string) error {
	known := []corev1.ServiceType{corev1.ServiceTypeClusterIP, corev1.ServiceTypeNodePort, corev1.ServiceTypeLoadBalancer}
	if o.serviceType = cli.Spelled(text, known...); !slices.Contains(known, o.serviceType) {
		return errors.New("use ClusterIP, NodePort or LoadBalancer")
	}
	return nil
}

func (o *linkOptions) checkNames() error {
	if o.self == "" || o.peer == "" || o.self == o.peer {
		return errors.New("give the sites different names with --self and --peer, such as east and west")
	}
	for _, flag := range [][2]string{{"self", o.self}, {"peer", o.peer}, {"group", o.group}, {"standby-namespace", o.standbyNamespace}} {
		if flag[1] != "" && len(validation.IsDNS1123Label(flag[1])) > 0 {
			return fmt.Errorf("--%s %q is not a DNS label; use up to 63 lower-case letters, digits and inner hyphens", flag[0], flag[1])
		}
	}
	return nil
}

func (o *linkOptions) checkHosts() error {
	switch a, b := o.toSelf, o.toPeer; {
	case a.Host == "" || b.Host == "":
		return errors.New("give the address of this site with --host, and that of the standby with --peer-host")
	case strings.EqualFold(a.Host, b.Host) && cmp.Or(a.Port, naming.PortLink) == cmp.Or(b.Port, naming.PortLink):
		return errors.New("--host and --peer-host are the same address; give each site its own host or port")
	case o.serviceType == corev1.ServiceTypeNodePort && (a.Port == 0 || b.Port == 0):
		return fmt.Errorf("--service-type NodePort needs the ports; give --host and --peer-host as HOST:PORT, "+
			"with free ports from %d to %d", minNodePort, maxNodePort)
	}
	return nil
}

func (o *linkOptions) checkCluster(c *mysqlv1.MySQLCluster) error {
	switch sites := c.Spec.Sites; {
	case c.Spec.Import != nil:
		return errors.New(c.Name + " has spec.import; finish the import and remove that field first")
	case c.Spec.Hibernate:
		return errors.New(c.Name + " is hibernated, so a standby cannot copy it; set spec.hibernate to false first")
	case !cli.HAStatus(c).Bootstrapped:
		return errors.New(c.Name + " has no data yet; wait until it is Available")
	case sites == nil:
	case sites.Primary.Site != sites.Self || cmp.Or(cli.SitesStatus(c).Primary.Site, sites.Self) != sites.Self:
		return fmt.Errorf("site %s is a standby or is switching over; run the command at the primary site", sites.Self)
	case o.self != sites.Self || o.peer != sites.Peers[0].Name || cmp.Or(o.group, sites.Group) != sites.Group:
		return fmt.Errorf("%s is already linked; use --self %s --peer %s --group %s, or delete the standby and remove spec.sites",
			c.Name, sites.Self, sites.Peers[0].Name, sites.Group)
	}
	return nil
}

// linked returns the cluster with spec.sites. Of an existing link, only the address and the Service change.
func (o *linkOptions) linked(c *mysqlv1.MySQLCluster) *mysqlv1.MySQLCluster {
	c = c.DeepCopy()
	sites := cmp.Or(c.Spec.Sites, &mysqlv1.SitesSpec{
		Group: cmp.Or(o.group, c.Name), Self: o.self, Primary: mysqlv1.SiteTerm{Site: o.self, Term: 1},
		Peers: []mysqlv1.SitePeer{{Name: o.peer}},
	})
	stream := cmp.Or(sites.Peers[0].Stream, &mysqlv1.SiteStream{SecretRef: mysqlv1.ObjectReference{Name: c.Name + "-link"}})
	stream.Host, stream.Port = o.toPeer.Host, o.toPeer.Port
	sites.Service.Type = cmp.Or(o.serviceType, sites.Service.Type)
	setNodePort(&sites.Service, o.toSelf.Port)
	c.Spec.Sites, sites.Peers[0].Stream = sites, stream
	return c
}

// setNodePort requests the port to which the other site connects. Kubernetes would otherwise allocate a random one.
func setNodePort(service *mysqlv1.ServiceSpec, port int32) {
	if service.Type == corev1.ServiceTypeClusterIP {
		service.NodePort = 0
	} else if service.Type == corev1.ServiceTypeNodePort && port >= minNodePort && port <= maxNodePort {
		service.NodePort = port
	}
}

func (o *linkOptions) run(ctx context.Context, s cli.Session, c *mysqlv1.MySQLCluster, _ []string) error {
	if err := o.checkCluster(c); err != nil {
		return err
	}
	password, err := secretValue(ctx, s, naming.SecretApp(c.Name), naming.KeyAppPassword, 1)
	if err != nil {
		return fmt.Errorf("copy the application's password for the standby: %w", err)
	}
	linked := o.linked(c)
	// Without the dry run, a spec that is refused would leave the link Secret behind.
	if err := patchSites(ctx, s, c, linked, client.DryRunAll); err != nil {
		return err
	}
	secret := linked.Spec.Sites.Peers[0].Stream.SecretRef.Name
	key, err := ensureLinkKey(ctx, s, secret)
	if err != nil {
		return err
	}
	if err := patchSites(ctx, s, c, linked); err != nil {
		return err
	}
	standby := standbyCluster(linked, *o)
	s.MatchVolumeSize(ctx, c, standby)
	// The operator adopts the application's Secret only if it has no key but the password.
	app := secretWith(standby.Namespace, naming.SecretApp(c.Name), naming.KeyAppPassword, password)
	for _, object := range []client.Object{secretWith(standby.Namespace, secret, naming.KeyLink, key), app, standby} {
		if err := s.PrintYAML("---\n", "print the manifest of "+object.GetName(), object); err != nil {
			return err
		}
	}
	s.Progress(linkNotes(linked, standby))
	return nil
}

// patchSites validates strictly, because the CRD of an older release would otherwise drop spec.sites.
func patchSites(ctx context.Context, s cli.Session, from, to *mysqlv1.MySQLCluster, options ...client.PatchOption) error {
	options = append(options, client.FieldValidation(metav1.FieldValidationStrict))
	if err := s.API.Patch(ctx, to.DeepCopy(), client.MergeFrom(from), options...); err != nil {
		return fmt.Errorf("set spec.sites of %s: %w", from.Name, err)
	}
	return nil
}

func ensureLinkKey(ctx context.Context, s cli.Session, name string) ([]byte, error) {
	key, err := secretValue(ctx, s, name, naming.KeyLink, minLinkKey)
	if !apierrors.IsNotFound(err) {
		return key, err
	}
	key = []byte(rand.Text() + rand.Text())
	if err := s.API.Create(ctx, secretWith(s.Namespace, name, naming.KeyLink, key)); err != nil {
		return nil, fmt.Errorf("create Secret %s: %w", name, err)
	}
	s.Progress("Created Secret " + name + ".")
	return key, nil
}

func secretValue(ctx context.Context, s cli.Session, name, key string, minLength int) ([]byte, error) {
	var secret corev1.Secret
	if err := s.API.Get(ctx, s.Key(name), &secret); err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", name, err)
	}
	if len(bytes.TrimSpace(secret.Data[key])) < minLength {
		return nil, fmt.Errorf("the entry %q of Secret %s is missing or too short; set it to %d or more random characters", key, name, minLength)
	}
	return secret.Data[key], nil
}

func secretWith(namespace, name, key string, value []byte) *corev1.Secret {
	return &corev1.Secret{
		APIVersion: "v1", Kind: "Secret",
		Namespace: namespace, Name: name,
		Data: map[string][]byte{key: value},
	}
}
