// SPDX-License-Identifier: Apache-2.0

package server

import (
	"net/http"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// livenessTimeout is how long the manager's loop may go without a pass. A pass has about ten steps, each with a
// deadline of a few seconds.
const livenessTimeout = 2 * time.Minute

// Loop reports when the manager's loop last made progress.
type Loop interface{ LastPass() time.Time }

// Probes returns the handler for the kubelet's probes. Startup and liveness check only the manager's loop, so they
// never kill a mysqld that is recovering, cloning or waiting (invariant I8). Readiness comes from the snapshot
// (invariant I3).
func Probes(hub *Hub, loop Loop) http.Handler {
	mux := http.NewServeMux()
	alive := func(w http.ResponseWriter, _ *http.Request) {
		if since := time.Since(loop.LastPass()); since > livenessTimeout {
			http.Error(w, "the manager's loop has not run for "+since.Round(time.Second).String(), http.StatusServiceUnavailable)
			return
		}
		answer(w, "ok: the manager's loop last ran at "+loop.LastPass().UTC().Format(time.RFC3339Nano))
	}
	mux.HandleFunc("GET "+naming.ProbeStartup, alive)
	mux.HandleFunc("GET "+naming.ProbeLiveness, alive)
	mux.HandleFunc("GET "+naming.ProbeReadiness, func(w http.ResponseWriter, _ *http.Request) {
		s, _ := hub.Latest()
		if !s.GetReady() {
			http.Error(w, "not ready: "+s.GetState().String()+" "+s.GetWhy(), http.StatusServiceUnavailable)
			return
		}
		answer(w, "ok")
	})
	return mux
}

func answer(w http.ResponseWriter, text string) {
	_, _ = w.Write([]byte(text + "\n")) // fails only if the client has disconnected
}
