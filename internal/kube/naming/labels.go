// SPDX-License-Identifier: Apache-2.0

package naming

// Group is the API group, and the prefix of labels, annotations and finalizers.
const Group = "mysql.keelson.dev"

// Labels on the objects of a cluster.
const (
	LabelCluster  = Group + "/cluster"
	LabelInstance = Group + "/instance"
	// LabelRole is RolePrimary on the one open primary, RoleReplica on the others; written by OwnerRole only.
	LabelRole = Group + "/role"
	// LabelTraffic is TrafficRO on replicas within the lag limit; the Service -ro selects it.
	LabelTraffic = Group + "/traffic"
	// LabelRows is RowsTrusted on instances that are not known to differ from the primary. The Service -r selects it
	// while one does.
	LabelRows = Group + "/rows"

	// LabelControlPlane is ControlPlane on the operator's own pods (config/manager).
	LabelControlPlane = "control-plane"

	LabelAppName      = "app.kubernetes.io/name"
	LabelAppInstance  = "app.kubernetes.io/instance"
	LabelAppComponent = "app.kubernetes.io/component"
	LabelAppManagedBy = "app.kubernetes.io/managed-by"
)

// Values of labels.
const (
	RolePrimary = "primary"
	RoleReplica = "replica"
	TrafficRO   = "ro"
	RowsTrusted = "trusted"

	ControlPlane = "controller-manager"

	AppName      = "mysql"
	AppComponent = "database"
	AppManagedBy = "keelson-mysql-operator"
)

// Annotations.
const (
	AnnotationPaused = Group + "/paused"
	// AnnotationCreatedBy is the user who created a cluster, backup, schedule or restore, as the webhook saw it.
	AnnotationCreatedBy = Group + "/created-by"
	// AnnotationRun records that a backup or a restore has started, and then its result.
	AnnotationRun = Group + "/run"
	// AnnotationApplication records the database and the owner of restored data, if they are not those of the spec.
	AnnotationApplication = Group + "/application"
	// AnnotationAppliedRestores keeps status.appliedRestores on the internal Secret, which is retained with the PVCs.
	AnnotationAppliedRestores = Group + "/applied-restores"
	// AnnotationYields marks a NetworkPolicy that admits all sources only while no other policy selects its pods.
	AnnotationYields = Group + "/yields"
	// AnnotationRecovery records, on a PVC, the bootstrap.recovery of the last cluster that used its data.
	AnnotationRecovery = Group + "/recovery"
	// AnnotationAccept holds the ID of the finding that the user accepts.
	AnnotationAccept = Group + "/accept"
	// AnnotationVerify requests a comparison of the replicas with the primary (v1.VerifyRequest).
	AnnotationVerify = Group + "/verify"
	// AnnotationRehearse requests a rehearsal of an upgrade (v1.RehearseRequest).
	AnnotationRehearse = Group + "/rehearse"
	// AnnotationDrill requests a restore drill. It holds the time of the request.
	AnnotationDrill = Group + "/drill"
	// AnnotationPromote requests a new primary (v1.PromoteRequest).
	AnnotationPromote = Group + "/promote"
	// AnnotationRestart requests the restart of one instance or of all (v1.RestartRequest).
	AnnotationRestart = Group + "/restart"
	// AnnotationConfigHash is the hash of the MySQL settings in the pod template, so that a changed setting shows as a
	// pending restart.
	AnnotationConfigHash = Group + "/config-hash"
	// AnnotationSettings holds the MySQL settings in the pod template. The pod reads it as the file SettingsKey.
	AnnotationSettings = Group + "/settings"
	// AnnotationRevision is the revision of the spec that a pod runs.
	AnnotationRevision = Group + "/revision"
	// AnnotationApplying is set on a pod while its revision is being applied without a restart.
	AnnotationApplying = Group + "/applying"
	// AnnotationCorrected is the revision with which a pod of release 0.5 has received the corrections of its defaults.
	AnnotationCorrected = Group + "/corrected"
	// AnnotationTemplateHash is the hash of the parts of the pod template that can change only with a new pod.
	AnnotationTemplateHash = Group + "/template-hash"
	// AnnotationV1Spec holds the v1 spec of a cluster that is read in v1alpha1; in v1 it does not exist.
	AnnotationV1Spec = Group + "/v1-spec"
	// AnnotationV1Alpha1Backup is where release 0.2.0 stored spec.backup of v1alpha1. It applies while the v1 object
	// has no spec.backup.
	AnnotationV1Alpha1Backup = Group + "/v1alpha1-backup"
	// AnnotationUnconfirmed marks a PVC that the operator did not create, until its instance has found the cluster's data
	// on it. Such a PVC is never deleted.
	AnnotationUnconfirmed = Group + "/unconfirmed"
)

// AnnotationFence returns the MySQLCluster annotation that requests fencing of an instance. Its value is the cluster's
// UID, so that a copied or restored annotation has no effect. Each instance has its own annotation, so that concurrent
// requests do not overwrite each other.
func AnnotationFence(instance string) string { return Group + "/fence." + instance }

// Finalizer guards the cleanup that ownership alone cannot do: PVCs and Secrets by deletionPolicy.
const Finalizer = Group + "/cleanup"

// Server-side apply field owners, one for each set of fields.
const (
	OwnerCluster = "mysql-operator/cluster"
	OwnerRole    = "mysql-operator/role"
	OwnerStatus  = "mysql-operator/status"
	OwnerWebhook = "mysql-operator/webhook"
	// OwnerIntegrations owns the objects that OLM does not install everywhere.
	OwnerIntegrations = "mysql-operator/integrations"
)

// OperatorNamespace is where the operator is installed by default.
const OperatorNamespace = "mysql-operator-system"

// OperatorAccount is the operator's ServiceAccount.
const OperatorAccount = "mysql-operator-controller-manager"
