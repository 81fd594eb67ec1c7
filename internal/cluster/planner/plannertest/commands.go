// SPDX-License-Identifier: Apache-2.0

package plannertest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/cluster/planner"
)

// commands returns the commands of a scenario script.
func commands() map[string]func(*script, []string) error {
	return map[string]func(*script, []string) error{
		// cluster n=3 min=2 [fresh] [follow] [preferred] [keep-errant] [delay=5s] [ack=2s] [catch-up=2s] [in-full]
		"cluster": (*script).cluster,
		"change":  (*script).change, // change n=5 min=3
		"write":   (*script).write,  // write [3|accounts|to c-0]
		"run":     (*script).run,    // run 5s, run until healthy
		"show":    noArgs((*script).show),

		// The server that a cluster follows.
		"write-outside": noArgs(func(s *script) { s.w.writeOutside() }),
		"change-role":   noArgs(func(s *script) { s.w.changeRole() }),
		"end-outside":   noArgs(func(s *script) { s.w.endOutside() }),

		// Processes, pods and nodes.
		"kill":       forEachInstance(func(i *Instance) { i.Kill() }),
		"crash":      forEachInstance(func(i *Instance) { i.Crash() }),
		"power-off":  forEachInstance(func(i *Instance) { i.PowerOff() }),
		"power-on":   forEachInstance(func(i *Instance) { i.PowerOn() }),
		"delete":     forEachInstance(func(i *Instance) { i.Delete() }),
		"drain":      forEachInstance(func(i *Instance) { i.Leave(true) }),
		"uncordon":   forEachInstance(func(i *Instance) { i.Leave(false) }),
		"fence":      forEachInstance(func(i *Instance) { i.Fence(true) }),
		"unfence":    forEachInstance(func(i *Instance) { i.Fence(false) }),
		"remove":     forEachInstance(func(i *Instance) { i.RemovePod() }),
		"unplug":     forEachInstance(func(i *Instance) { i.Unplug() }),
		"create":     forEachInstance(func(i *Instance) { i.CreatePod() }),
		"replace":    forEachInstance(func(i *Instance) { i.Replace() }),
		"freeze":     forEachInstance(func(i *Instance) { i.Freeze() }),
		"thaw":       forEachInstance(func(i *Instance) { i.Thaw() }),
		"hang":       (*script).hang,                                  // hang c-0 Probe|Disk|Engine
		"fill":       forEachInstance(func(i *Instance) { i.Fill() }), // fills the volume
		"unhang":     forEachInstance(func(i *Instance) { i.Unhang() }),
		"unschedule": (*script).unschedule, // unschedule c-2 no node has room
		"schedule":   forEachInstance(func(i *Instance) { i.Schedule() }),

		// Volumes and their data.
		"wipe":         (*script).wipe,
		"copy":         (*script).copyVolume, // copy c-1, and later: mount c-1
		"mount":        (*script).mount,      // the volume that was wiped or copied last
		"foreign-uid":  forEachInstance(func(i *Instance) { i.SetForeignClusterUID() }),
		"purge":        forEachInstance(func(i *Instance) { i.Purge() }),
		"write-errant": forEachInstance(func(i *Instance) { i.WriteErrant() }),
		"differ":       forEachInstance(func(i *Instance) { i.Differ() }),
		"repair":       forEachInstance(func(i *Instance) { i.Repair() }),
		"break":        forEachInstance(func(i *Instance) { i.BreakApplier() }),
		"lag":          (*script).lag,                                // lag c-1 30s
		"recovery":     (*script).recovery,                           // recovery c-0 5m: extra start time after an unclean stop
		"load-pool":    (*script).loadPool,                           // load-pool c-1 20s: time to load the buffer pool after a start
		"long-backup":  forEachInstance((*Instance).beginLongBackup), // the donor runs low on space
		"end-backup":   forEachInstance((*Instance).endBackup),
		"rebuild":      (*script).rebuild,                        // rebuild c-0 30s: a long statement on the primary
		"reader":       forEachInstance((*Instance).beginReader), // an idle transaction blocks the applier
		"no-estimate":  forEachInstance(func(i *Instance) { i.NoEstimate = true }),

		"cut":      link((*World).Cut),  // cut c-0 operator
		"slow":     link((*World).Slow), // slow c-0 c-1
		"isolate":  (*script).isolate,   // isolate c-0
		"heal":     noArgs(func(s *script) { s.w.Heal() }),
		"operator": (*script).operator, // operator off|on|other
		"promote":  (*script).promote,  // promote c-1 [force|accept-data-loss]

		// Loss of the status, and its restoration from a copy.
		"forget":   noArgs(func(s *script) { s.w.Store(planner.HA{}) }),
		"remember": noArgs(func(s *script) { s.status = s.w.HA.Clone() }),
		"restore":  noArgs(func(s *script) { s.w.Store(s.status) }),
	}
}

// link wraps a command that applies to both directions of a link.
func link(do func(w *World, from, to Node)) func(*script, []string) error {
	return func(s *script, args []string) error {
		if len(args) != 2 {
			return errors.New("a link needs two endpoints")
		}
		var ends [2]Node
		for n, name := range args {
			if i := s.w.find(name); i != nil {
				ends[n] = i
			} else if name == "operator" {
				ends[n] = s.w.Operators[0]
			} else {
				return fmt.Errorf("there is no instance %q", name)
			}
		}
		do(s.w, ends[0], ends[1])
		do(s.w, ends[1], ends[0])
		return nil
	}
}

func (s *script) isolate(args []string) error {
	return forEachInstance(func(i *Instance) { faultContext{w: s.w, a: i}.others(s.w.Cut) })(s, args)
}

func (s *script) write(args []string) error {
	times, accounts, to := 1, 0, s.w.find(s.w.HA.Primary)
	var err error
	switch {
	case len(args) == 0:
	case slices.Equal(args, []string{"accounts"}):
		accounts = 1
	case len(args) == 2 && args[0] == "to":
		to, err = s.instanceNamed(args[1])
	default:
		times, err = number(strings.Join(args, " "))
	}
	for range times {
		s.w.commit(to, accounts)
	}
	return err
}

func (s *script) run(args []string) error {
	if strings.Join(args, " ") == "until healthy" {
		s.w.Run(time.Second) // let the previous command take effect
		if !s.w.Until(recoveryTimeout, s.settled) {
			s.transcript.addLine("   not healthy within " + recoveryTimeout.String())
		}
		return nil
	}
	d, err := duration(strings.Join(args, " "))
	s.w.Run(d)
	return err
}

// show prints what each instance holds.
func (s *script) show() {
	s.transcript.flush()
	for _, i := range s.w.Instances {
		text := fmt.Sprintf("    %s: %s", i.Name, i.state())
		if m := &i.disk.marker; m.Initialized {
			text = fmt.Sprintf("    %s: %s %s, holds %q", i.Name, i.state(), m.Role, i.w.set(nil, i.disk.held))
		}
		if i.server != nil && i.server.open {
			text += ", open"
		}
		s.transcript.addLine(text)
	}
}

func (s *script) hang(args []string) error {
	i, rest, err := s.firstInstance(args)
	if err != nil {
		return err
	}
	how := strings.Join(rest, " ")
	if err := oneOf(how, string(planner.HangProbe), string(planner.HangDisk), string(planner.HangEngine)); err != nil {
		return err
	}
	i.Hang(planner.HangKind(how))
	return nil
}

func (s *script) unschedule(args []string) error {
	i, why, err := s.firstInstance(args)
	if err == nil {
		i.Unschedule(strings.Join(why, " "))
	}
	return err
}

func (s *script) lag(args []string) error {
	i, by, err := s.firstInstance(args)
	if err == nil {
		i.Behind, err = duration(strings.Join(by, " "))
	}
	return err
}

func (s *script) rebuild(args []string) error {
	i, rest, err := s.firstInstance(args)
	if err != nil {
		return err
	}
	takes, err := duration(strings.Join(rest, " "))
	i.Rebuild(takes)
	return err
}

func (s *script) recovery(args []string) error {
	i, takes, err := s.firstInstance(args)
	if err == nil {
		i.Recovery, err = duration(strings.Join(takes, " "))
	}
	return err
}

func (s *script) loadPool(args []string) error {
	i, takes, err := s.firstInstance(args)
	if err == nil {
		i.PoolLoad, err = duration(strings.Join(takes, " "))
	}
	return err
}

func (s *script) wipe(args []string) error {
	return forEachInstance(func(i *Instance) { s.volumes[i.Name] = i.Wipe(time.Second) })(s, args)
}

func (s *script) copyVolume(args []string) error {
	return forEachInstance(func(i *Instance) { s.volumes[i.Name] = i.Backup() })(s, args)
}

func (s *script) mount(args []string) error {
	i, rest, err := s.firstInstance(args)
	switch {
	case err != nil:
		return err
	case len(rest) > 0:
		return errors.New("one volume at a time")
	case s.volumes[i.Name] == nil:
		return fmt.Errorf("no volume of %s was lost or copied", i.Name)
	}
	s.volumes[i.Name] = i.Mount(s.volumes[i.Name])
	return nil
}

func (s *script) operator(args []string) error {
	switch o := s.w.Operators[0]; strings.Join(args, " ") {
	case "on":
		o.Start()
	case "off":
		o.Stop()
	case "other":
		s.w.Operate()
	default:
		return errors.New("want on, off or other")
	}
	return nil
}

func (s *script) promote(args []string) error {
	if len(args) == 0 {
		return errors.New("missing instance name")
	}
	for _, how := range args[1:] {
		if err := oneOf(how, "force", "accept-data-loss"); err != nil {
			return err
		}
	}
	s.w.Promote(planner.Request{ // an unknown name is allowed, to test the refusal
		Promote: args[0], Force: slices.Contains(args, "force"), AcceptDataLoss: slices.Contains(args, "accept-data-loss"),
	})
	return nil
}
