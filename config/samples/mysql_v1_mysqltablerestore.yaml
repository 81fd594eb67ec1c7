# Copies the table app.invoices from the backup my-backup into the running cluster, under another name. It overwrites
# nothing, and fails if the backup has no such table.
apiVersion: mysql.keelson.dev/v1
kind: MySQLTableRestore
metadata:
  name: my-table-restore
spec:
  mysqlClusterRef:
    name: my-cluster
  backupRef:
    name: my-backup
  objects:
  - database: app
    table: invoices
    asTable: invoices_restored
