// SPDX-License-Identifier: Apache-2.0

package task

// KindSite is the agent of a site. It publishes the site's state in its store, if it has one.
const KindSite Kind = "site"

// Site says how to reach the other site. With it, KindRestore clones that site and needs no store.
type Site struct {
	Group string `json:"group"`
	Self  string `json:"self"`
	Peer  string `json:"peer"`
	// Address and KeyFile are empty without a stream.
	Address string `json:"address,omitempty"`
	KeyFile string `json:"keyFile,omitempty"`
	// Archive has the fields that name a directory in a store, or is nil.
	Archive *Task `json:"archive,omitempty"`
}
