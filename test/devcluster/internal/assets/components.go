// SPDX-License-Identifier: Apache-2.0

package assets

// component is one module to build and the programs that come out of it.
type component struct {
	name     string // directory below test/devcluster/build
	tags     string // build tags
	ldflags  string
	programs map[string]string // program to package path
	links    []string          // additional names of a multi-call binary
}

// kubernetesVersion is set in the binary; kubectl and the kubelet report it to the API server.
const kubernetesVersion = "v1.37.3"

// kubernetesComponent is the name of the component, and of its multi-call binary.
const kubernetesComponent = "kubernetes"

func kubernetesPrograms() []string {
	return []string{"kube-apiserver", "kube-controller-manager", "kube-proxy", "kube-scheduler", "kubectl", "kubelet"}
}

// requiredPrograms are the programs that every cluster needs in addition to Kubernetes. csi-resizer is among them
// because it shares nearly all of its code with csi-provisioner, so it adds little to the build.
func requiredPrograms() []string {
	return []string{"etcd", "containerd", "containerd-shim-runc-v2", "coredns", "csi-provisioner", "csi-resizer"}
}

func components() []component {
	return []component{
		{
			name:     kubernetesComponent,
			ldflags:  kubernetesStamp("k8s.io/component-base/version") + kubernetesStamp("k8s.io/client-go/pkg/version"),
			programs: map[string]string{kubernetesComponent: "."},
			links:    kubernetesPrograms(),
		},
		{
			name:     "etcd",
			programs: map[string]string{"etcd": "go.etcd.io/etcd/server/v3"},
		},
		{
			name:    "containerd",
			tags:    "no_btrfs no_zfs no_devmapper",
			ldflags: " -X github.com/containerd/containerd/v2/version.Version=v2.4.4",
			programs: map[string]string{
				"containerd":              "github.com/containerd/containerd/v2/cmd/containerd",
				"containerd-shim-runc-v2": "github.com/containerd/containerd/v2/cmd/containerd-shim-runc-v2",
				"ctr":                     "github.com/containerd/containerd/v2/cmd/ctr",
			},
		},
		{
			name: "addons",
			programs: map[string]string{
				"coredns":         "./coredns",
				"csi-provisioner": "github.com/kubernetes-csi/external-provisioner/v6/cmd/csi-provisioner",
				"csi-resizer":     "github.com/kubernetes-csi/external-resizer/v2/cmd/csi-resizer",
				"metrics-server":  "sigs.k8s.io/metrics-server/cmd/metrics-server",
			},
		},
		{
			name: snapshotterComponent,
			programs: map[string]string{
				"snapshot-controller": "github.com/kubernetes-csi/external-snapshotter/v8/cmd/snapshot-controller",
				"csi-snapshotter":     "github.com/kubernetes-csi/external-snapshotter/v8/cmd/csi-snapshotter",
			},
		},
		{
			name:     "kube-router",
			programs: map[string]string{"kube-router": "github.com/cloudnativelabs/kube-router/v2/cmd/kube-router"},
		},
	}
}

func kubernetesStamp(pkg string) string {
	return " -X " + pkg + ".gitVersion=" + kubernetesVersion + " -X " + pkg + ".gitMajor=1 -X " + pkg + ".gitMinor=37"
}
