resources:
- service_account.yaml
# What the operator may do; role.yaml is generated from the markers in the code.
- role.yaml
- role_binding.yaml
- leader_election_role.yaml
- leader_election_role_binding.yaml
# Who may read the operator's metrics.
- metrics_auth_role.yaml
- metrics_auth_role_binding.yaml
- metrics_reader_role.yaml
# Roles for users; the operator does not use them.
- mysqlcluster_admin_role.yaml
- mysqlcluster_editor_role.yaml
- mysqlcluster_viewer_role.yaml
