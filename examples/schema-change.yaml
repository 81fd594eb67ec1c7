# Changes the table app.orders of the cluster my-cluster while it is in use. Read docs/schema-changes.md first: it says
# how to build the image, and how to clean up if the Job fails.
apiVersion: mysql.keelson.dev/v1
kind: MySQLUser
metadata:
  name: schema-change
spec:
  mysqlClusterRef: {name: my-cluster}
  grants:
  - database: app                  # the database of the table
    privileges: [SELECT, INSERT, DELETE, CREATE, DROP, ALTER, TRIGGER, REFERENCES]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: schema-change
spec:
  backoffLimit: 0                  # a failed run needs a clean-up, and may already have changed the table
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532           # omit on OpenShift
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: schema-change
        image: registry.example.com/percona-toolkit:3.2.1
        env:
        - {name: TABLE, value: orders}
        - {name: ALTER, value: MODIFY amount BIGINT NOT NULL}
        # The copy waits for these pods. List every instance, including the primary.
        - {name: INSTANCES, value: my-cluster-0 my-cluster-1 my-cluster-2}
        - {name: HOST, valueFrom: {secretKeyRef: {name: schema-change, key: host}}}
        - {name: DATABASE, valueFrom: {secretKeyRef: {name: schema-change, key: database}}}
        # Perl's database interface reads these two, which keeps the password off the command line.
        - {name: DBI_USER, valueFrom: {secretKeyRef: {name: schema-change, key: username}}}
        - {name: DBI_PASS, valueFrom: {secretKeyRef: {name: schema-change, key: password}}}
        command:
        - pt-online-schema-change
        - --no-version-check       # the check would contact Percona
        - --execute
        - --alter=$(ALTER)
        - --plugin=/config/plugin.pl
        - --recursion-method=none  # the plugin watches the replicas
        - --new-table-name=_%T_new # with a fixed name, a second run stops at the table of the first
        - --chunk-time=0.2
        # Clients wait behind a statement that waits for a metadata lock, so wait briefly and try often.
        # With MySQL 9.7's default explain_format, the tool estimates 0 rows, and copies the table in one transaction.
        - --set-vars=lock_wait_timeout=2,max_execution_time=0,explain_format=TRADITIONAL
        - --tries=create_triggers:60:2,swap_tables:60:2,drop_triggers:60:2,copy_rows:60:0.5
        # The defaults pause at 25 running threads and abort at 50, which a busy server always has.
        - --max-load=Threads_running=100
        - --critical-load=Threads_running=1000
        - F=/config/client.cnf,h=$(HOST),D=$(DATABASE),t=$(TABLE)
        resources:
          requests: {cpu: 50m, memory: 128Mi}
          limits: {memory: 256Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
        volumeMounts:
        - {name: config, mountPath: /config}
      volumes:
      - name: config
        projected:
          sources:
          - configMap: {name: schema-change}
          - secret: {name: schema-change, items: [{key: ca.crt, path: ca.crt}]}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: schema-change
data:
  client.cnf: |
    [client]
    ssl-ca=/config/ca.crt
    ssl-verify-server-cert=1
  plugin.pl: |
    package pt_online_schema_change_plugin;
    use strict;
    use warnings;

    sub new {
      my ($class, %args) = @_;
      my $self = bless {cxn => $args{cxn}, execute => $args{execute}, copied => ''}, $class;
      # The tool has no hook for either of these.
      defined &Cxn::connect && defined &ReplicaLagWaiter::wait or die "This version of the tool is not supported.\n";
      no warnings 'redefine';
      *Cxn::connect = sub { $self->primary };
      *ReplicaLagWaiter::wait = sub { $self->wait_for_replicas };
      # The tool only warns when it truncates a value, and continues.
      $SIG{__WARN__} = sub { $_[0] =~ /^(Copying rows caused .*)/ ? die "$1\n" : warn @_ };
      return $self;
    }

    # Never reconnects. The tool would continue on a new primary, without knowing which of its statements arrived there.
    sub primary {
      my $dbh = shift->{cxn}->dbh;
      $dbh->ping or die "The connection to the primary was lost. Clean up, and run the Job again.\n";
      return $dbh;
    }

    # Runs after each chunk, and waits until every instance has applied the chunk before it.
    sub wait_for_replicas {
      my ($self) = @_;
      my $previous = $self->{copied};
      $self->{copied} = $self->primary->selectrow_array('SELECT @@global.gtid_executed');
      for my $pod (split ' ', $ENV{INSTANCES}) {
        until (eval { $self->has_applied($pod, $previous) }) {
          print "Waiting for $pod: ", $@ || "it lags.\n";
          delete $self->{replicas}{$pod};
          sleep 1;
          $self->primary;
        }
      }
    }

    sub has_applied {
      my ($self, $pod, $gtids) = @_;
      my $host = "$pod." . $ENV{HOST} =~ s/-(rw|router)\./-pods./r;    # a name that the pod's certificate has
      my $options = 'mysql_read_default_file=' . $self->{cxn}->dsn->{F} . ';mysql_connect_timeout=5;mysql_read_timeout=15';
      my $dbh = $self->{replicas}{$pod} ||= DBI->connect("DBI:mysql:host=$host;$options", undef, undef, {RaiseError => 1, PrintError => 0});
      return $dbh->selectrow_array('SELECT WAIT_FOR_EXECUTED_GTID_SET(?, 5) = 0', undef, $gtids);
    }

    sub init { my ($self, %args) = @_; $self->{table} = $args{orig_tbl} }
    sub after_create_new_table { my ($self, %args) = @_; $self->{copy} = $args{new_tbl} }

    # The triggers use REPLACE, so under a stricter unique key, a new row would delete an old one from the copy.
    sub after_alter_new_table {
      my ($self) = @_;
      my ($old, $new) = map { $self->unique_keys($_) } @$self{qw(table copy)};
      for my $name (sort keys %$new) {
        my $implies = sub { !grep { !$new->{$name}{$_} } keys %{$_[0]} };
        grep { $implies->($_) } values %$old
          or die "The unique key $name would be new or stricter, which can lose rows. Use ALTER TABLE for this change.\n";
      }
    }

    # Describes how the parts of each unique key compare values. A value that does not fit a shorter column is an error.
    sub unique_keys {
      my ($self, $table) = @_;
      my $parts = $self->primary->selectall_arrayref(q{SELECT s.INDEX_NAME, CONCAT_WS(' ', COLUMN_NAME, s.EXPRESSION, s.SUB_PART,
          c.COLLATION_NAME, c.GENERATION_EXPRESSION, CASE WHEN c.DATA_TYPE LIKE '%int' THEN 'int'
          WHEN c.DATA_TYPE LIKE 'var%' THEN c.DATA_TYPE ELSE c.COLUMN_TYPE END)
        FROM information_schema.STATISTICS s LEFT JOIN information_schema.COLUMNS c USING (TABLE_SCHEMA, TABLE_NAME, COLUMN_NAME)
        WHERE s.TABLE_SCHEMA = ? AND s.TABLE_NAME = ? AND s.NON_UNIQUE = 0}, undef, @$table{qw(db tbl)});
      my %keys;
      $keys{$_->[0]}{$_->[1]} = 1 for @$parts;
      return \%keys;
    }

    # The tool does not notice that rows are missing, or that its triggers were dropped.
    sub before_swap_tables {
      my ($self) = @_;
      return unless $self->{execute};
      my ($dbh, $table, $copy) = ($self->primary, $self->{table}, $self->{copy});
      my ($rows, $copied) = $dbh->selectrow_array("SELECT (SELECT COUNT(*) FROM $table->{name}), (SELECT COUNT(*) FROM $copy->{name})");
      $rows == $copied or die "The table has $rows rows, but the copy has $copied.\n";
      my $triggers = $dbh->selectrow_array(q{SELECT COUNT(*) FROM information_schema.TRIGGERS
        WHERE EVENT_OBJECT_SCHEMA = ? AND EVENT_OBJECT_TABLE = ? AND TRIGGER_NAME LIKE 'pt\_osc\_%'}, undef, @$table{qw(db tbl)});
      $triggers == 3 or die "A trigger was dropped, so the copy may lack writes.\n";
    }

    1;
