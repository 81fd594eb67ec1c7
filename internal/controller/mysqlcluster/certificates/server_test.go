// SPDX-License-Identifier: Apache-2.0

package certificates

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/keelson-dev/mysql-operator/internal/pki/servercert"
)

func TestServedCertificateNamesTheRootThatClientsLack(t *testing.T) {
	checked := checkedSecret{certificate: &servercert.Certificate{MissingRoot: "CN=root"}}
	got := serverCertificateCondition("server", servercert.Step{Done: true}, checked, "", metav1.Now().Time)
	if got.Status != metav1.ConditionTrue || !strings.Contains(got.Message, `cannot verify it with the connection Secret; add the CA "CN=root"`) {
		t.Errorf("the condition is %+v", got)
	}
}
