resources:
- bases/mysql.keelson.dev_mysqlclusters.yaml
- bases/mysql.keelson.dev_mysqlbackups.yaml
- bases/mysql.keelson.dev_mysqlbackupschedules.yaml
- bases/mysql.keelson.dev_mysqlrestores.yaml
- bases/mysql.keelson.dev_mysqltablerestores.yaml
- bases/mysql.keelson.dev_mysqldatabases.yaml
- bases/mysql.keelson.dev_mysqlusers.yaml
# +kubebuilder:scaffold:crdkustomizeresource

patches:
- path: patches/conversion_in_mysqlclusters.yaml
