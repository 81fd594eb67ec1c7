# A restore replaces the data of the cluster that it names. This sample names a placeholder and not my-cluster, so that
# applying all samples together overwrites nothing.
apiVersion: mysql.keelson.dev/v1
kind: MySQLRestore
metadata:
  name: my-restore
spec:
  mysqlClusterRef:
    name: cluster-to-overwrite
  backupRef:
    name: my-backup
