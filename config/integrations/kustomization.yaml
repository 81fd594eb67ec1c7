# Objects that the operator creates itself under OLM, because OLM cannot install these kinds on every cluster. `make
# manifests` writes them to internal/controller/integrations. Other installations apply the directories below.
namespace: mysql-operator-system
namePrefix: mysql-operator-

resources:
- ../grafana
- ../network-policy
- ../prometheus
