// SPDX-License-Identifier: Apache-2.0

package host

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/sys/unix"
)

// UnsuitableError lists the prerequisites that the host does not meet.
type UnsuitableError []string

// Error lists all missing prerequisites at once, and an alternative.
func (u UnsuitableError) Error() string {
	return "this machine cannot run the development cluster:\n  - " + strings.Join(u, "\n  - ") +
		"\nUse kind (https://kind.sigs.k8s.io) or any existing cluster instead: docs/development/dev-cluster.md says how."
}

// check is one prerequisite.
type check struct {
	lacks func() bool
	words string
}

// Check returns an error that names everything the machine lacks.
func Check(g Cgroups) error {
	if os.Geteuid() != 0 {
		// Without root the other checks are misleading: programs are not on PATH, and cgroups appear read-only.
		return UnsuitableError{"root is required to create namespaces, mounts and loop devices"}
	}
	var missing UnsuitableError
	for _, c := range checks(g) {
		if c.lacks() {
			missing = append(missing, c.words)
		}
	}
	for _, program := range []string{"runc", "iptables", "iptables-save", "ip6tables", "conntrack", "ipset", "nsenter", "losetup", "mkfs.xfs", "xfs_growfs"} {
		if _, err := exec.LookPath(program); err != nil {
			missing = append(missing, fmt.Sprintf("%s is not installed (packages: hack/debian-packages.txt)", program))
		}
	}
	if len(missing) > 0 {
		return missing
	}
	return nil
}

func checks(g Cgroups) []check {
	return []check{
		{func() bool { dirs, err := g.hierarchies(); return err != nil || len(dirs) == 0 }, "no cgroups at " + g.Mount},
		{func() bool { return unix.Access(g.Mount, unix.W_OK) != nil || readOnly(g.Mount) }, "cgroups at " + g.Mount + " are read-only (an unprivileged container?)"},
		{func() bool { _, err := os.Stat("/dev/loop-control"); return err != nil }, "no loop devices: /dev/loop-control is missing"},
		{func() bool { _, err := os.Stat("/usr/lib/cni/ptp"); return err != nil }, "no CNI plugins in /usr/lib/cni (package containernetworking-plugins)"},
		{func() bool { return !supports("overlay") }, "the kernel has no overlayfs"},
		{func() bool { return !supports("xfs") }, "the kernel has no XFS, which expandable volumes use"},
		{func() bool { _, err := os.Stat("/proc/self/ns/pid"); return err != nil }, "the kernel has no namespaces"},
	}
}

func readOnly(path string) bool {
	var fs unix.Statfs_t
	return unix.Statfs(path, &fs) == nil && fs.Flags&unix.ST_RDONLY != 0 && !hasWritableChild(path)
}

// hasWritableChild is needed because with cgroup v1 the parent directory of the hierarchies is often read-only.
func hasWritableChild(path string) bool {
	children, _ := filepath.Glob(filepath.Join(path, "*"))
	for _, child := range children {
		if unix.Access(child, unix.W_OK) == nil {
			return true
		}
	}
	return false
}

func supports(filesystem string) bool {
	text, err := os.ReadFile("/proc/filesystems")
	if err != nil {
		return false
	}
	for line := range strings.Lines(string(text)) {
		if strings.HasSuffix(strings.TrimSpace(line), "\t"+filesystem) || strings.TrimSpace(line) == filesystem {
			return true
		}
	}
	_, err = exec.Command("modprobe", filesystem).Output() //nolint:noctx // Answers at once.
	return err == nil
}
