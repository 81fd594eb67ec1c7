// SPDX-License-Identifier: Apache-2.0

package consumers

import (
	"net/netip"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/mysql/gtid"
)

func TestClientMustMatchTheAccountsThatThePodMatches(t *testing.T) {
	e := ends{client: netip.MustParseAddr("10.1.2.3"), pod: netip.MustParseAddr("10.1.9.9")}
	for name, c := range map[string]struct {
		accounts []account
		want     bool
	}{
		"any host":                     {[]account{{host: "%"}}, true},
		"an empty host":                {[]account{{}}, true},
		"a pattern for both":           {[]account{{host: "10._.%"}}, true},
		"a prefix for both":            {[]account{{host: "10.1.0.0/16"}}, true},
		"a mask for both":              {[]account{{host: "10.1.0.0/255.255.0.0"}}, true},
		"another host beside any":      {[]account{{host: "%"}, {host: "10.1.2.30"}, {host: "localhost"}}, true},
		"only the pod":                 {[]account{{host: "10.1.9.%"}}, false},
		"only the pod, by prefix":      {[]account{{host: "10.1.9.0/24"}}, false},
		"only the pod, by mask":        {[]account{{host: "10.1.9.0/255.255.255.0"}}, false},
		"the pod has its own account":  {[]account{{host: "%"}, {host: "10.1.9.9"}}, false},
		"the client has its own":       {[]account{{host: "%"}, {host: "10.1.2.3"}}, false},
		"an anonymous one for the pod": {[]account{{host: "%"}, {host: "10.1.9.9", isAnonymous: true}}, false},
		"a name that mysqld has read":  {[]account{{host: "%", isAnonymous: true}}, false},
	} {
		if got := e.chooseAlike(c.accounts); got != c.want {
			t.Errorf("%s: admitted is %t", name, got)
		}
	}
}

func TestOnlyAReplicaMayHoldOtherTransactions(t *testing.T) {
	const former, other = "00000000-0000-0000-0000-000000000001", "00000000-0000-0000-0000-000000000002"
	for replica, want := range map[string]string{"": former + ":6-7:tag:1," + other + ":1-3", "a": former + ":6-7:tag:1", former: ""} {
		if got := discarded(gtid.MustParse(former+":1-7:tag:1,"+other+":1-3"), gtid.MustParse(former+":1-5"), replica); !got.Equal(gtid.MustParse(want)) {
			t.Errorf("replica %q: got %s, want %s", replica, got, want)
		}
	}
}
