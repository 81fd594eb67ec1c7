resources:
- mysql_v1_mysqlcluster.yaml
- mysql_v1alpha1_mysqlcluster.yaml
- mysql_v1_mysqlbackup.yaml
- mysql_v1_mysqlbackupschedule.yaml
- mysql_v1_mysqlrestore.yaml
- mysql_v1_mysqltablerestore.yaml
- mysql_v1_mysqldatabase.yaml
- mysql_v1_mysqluser.yaml
# +kubebuilder:scaffold:manifestskustomizesamples
