// SPDX-License-Identifier: Apache-2.0

package host

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// kubeletSettings are the kernel settings that a kubelet changes for the whole machine when it starts.
func kubeletSettings() []string {
	return []string{
		"vm/overcommit_memory", "vm/panic_on_oom", "kernel/panic", "kernel/panic_on_oops",
		"kernel/keys/root_maxkeys", "kernel/keys/root_maxbytes",
	}
}

// mountPoints returns the standard kubelet directories. Each node mounts its own there, so they must exist on the host.
func mountPoints() []string {
	return []string{"/var/lib/kubelet", "/var/log/pods", "/var/log/containers"}
}

// before is the state of the host before the first cluster.
type before struct {
	Settings map[string]string
	Created  []string
}

// SaveState stores the host's settings in file, unless it exists, and creates the missing mount points.
func SaveState(file string) error {
	if _, err := os.Stat(file); err == nil {
		return makeMountPoints()
	}
	b := before{Settings: map[string]string{}}
	for _, setting := range kubeletSettings() {
		value, err := os.ReadFile(filepath.Join("/proc/sys", setting))
		if err != nil {
			return fmt.Errorf("read kernel setting: %w", err)
		}
		b.Settings[setting] = string(value)
	}
	for _, dir := range mountPoints() {
		if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
			b.Created = append(b.Created, dir)
		}
	}
	text, err := json.Marshal(b)
	if err != nil {
		return fmt.Errorf("encode state of the machine: %w", err)
	}
	if err := os.WriteFile(file+".new", text, 0o644); err != nil {
		return fmt.Errorf("save state of the machine: %w", err)
	}
	if err := os.Rename(file+".new", file); err != nil {
		return fmt.Errorf("save state of the machine: %w", err)
	}
	return makeMountPoints()
}

func makeMountPoints() error {
	for _, dir := range mountPoints() {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("create mount point: %w", err)
		}
	}
	return nil
}

// RestoreState restores the settings stored in file. It removes only empty directories that SaveState created.
func RestoreState(file string) error {
	text, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read state of the machine: %w", err)
	}
	var b before
	if err := json.Unmarshal(text, &b); err != nil {
		return fmt.Errorf("parse state of the machine: %w", err)
	}
	for setting, value := range b.Settings {
		if err := os.WriteFile(filepath.Join("/proc/sys", setting), []byte(value), 0); err != nil {
			return fmt.Errorf("restore kernel setting %s: %w", setting, err)
		}
	}
	for _, dir := range b.Created {
		_ = os.Remove(dir) // Fails if something else now uses it.
	}
	if err := os.Remove(file); err != nil {
		return fmt.Errorf("remove saved state of the machine: %w", err)
	}
	return nil
}
