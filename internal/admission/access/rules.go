// SPDX-License-Identifier: Apache-2.0

package access

import (
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Permission is an RBAC permission in the namespace of the changed object.
type Permission struct{ Verb, Group, Resource, Name string }

// createJobs is needed for whatever decides what a pod runs or mounts, or where it sends data. A narrower permission
// would not do: an S3 Secret of the author's own can name the endpoint that receives the whole database.
func createJobs() Permission { return Permission{Verb: "create", Group: "batch", Resource: "jobs"} }

// createSecrets is needed to choose the keys and labels of a Secret, on which backups and other controllers act.
func createSecrets() Permission { return Permission{Verb: "create", Resource: "secrets"} }

func getSecret(name string) Permission {
	return Permission{Verb: "get", Resource: "secrets", Name: name}
}

func getConfigMap(name string) Permission {
	return Permission{Verb: "get", Resource: "configmaps", Name: name}
}

// Rule guards one field. It applies when a request sets, changes or removes the field. Removal counts, because the
// default may be another Secret or location.
type Rule struct {
	// Resource is the plural name of the kind.
	Resource string
	// Path leads to the field.
	Path []string
	// readsSecret means that the field refers to a Secret that the operator copies. The author must be able to read that
	// Secret, and may remove the field. Any other rule requires createJobs.
	readsSecret bool
	// writesSecret requires createSecrets in place of createJobs, except to remove the field.
	writesSecret bool
	// pattern limits the rule to the new values that match it.
	pattern string
	// readsConfigMap is readsSecret for a ConfigMap.
	readsConfigMap bool
	// record lets anyone remove the field. The operator writes it, so replacing the object by its manifest removes it.
	record bool
}

// operatorBackupName matches the names of the MySQLBackups that the operator creates. The names are predictable, and
// the controllers would take an existing object for the scheduled run, or for the backup before an upgrade or deletion.
const operatorBackupName = `-(auto|final|upgrade|[0-9]{8}-[0-9]{4})-[0-9a-f]{8}$`

// Rules returns all rules.
func Rules() []Rule {
	const (
		clusters, backups, schedules = "mysqlclusters", "mysqlbackups", "mysqlbackupschedules"
		credentials                  = " s3SecretRef encryptionSecretRef serviceAccountName" //nolint:gosec // names of fields
		annotations, labels          = "metadata.annotations", "metadata.labels"
	)
	return slices.Concat(
		fields(backups, "spec", "backupPath additionalPaths"+credentials),
		// With these, a backup counts as a run of a schedule, and expires the schedule's other backups.
		fields(backups, annotations, naming.AnnotationSchedule+" "+naming.AnnotationKeep),
		// The record becomes the status, which names a path and credentials.
		[]Rule{{Resource: backups, Path: []string{"metadata", "annotations", naming.AnnotationRun}, record: true}},
		fields(backups, labels, naming.LabelTrigger+" "+naming.LabelBackupSettings),
		[]Rule{{Resource: backups, Path: []string{"metadata", "name"}, pattern: operatorBackupName}},

		fields(schedules, "spec", "backupPath s3Bucket s3Prefix"+credentials),
		fields(schedules, "spec", "databaseHost databasePort databaseName databaseUser passwordSecretRef tls image"),

		// The backup may be another cluster's, and is read with that cluster's credentials.
		fields("mysqlrestores", "spec", "backupRef"),
		fields("mysqltablerestores", "spec", "backupRef"),

		[]Rule{{Resource: "mysqlusers", Path: []string{"spec", "passwordSecretRef"}, readsSecret: true}},
		[]Rule{{Resource: "mysqlusers", Path: []string{"spec", "secretTemplate"}, writesSecret: true}},
		[]Rule{{Resource: clusters, Path: []string{"spec", "secretTemplate"}, writesSecret: true}},

		fields(clusters, "spec", "image imagePullSecrets podTemplate allowedNamespaces"),
		fields(clusters, "spec.router", "image"),
		fields(clusters, "spec.import", "source"),
		fields(clusters, "spec.sites", "peers"),
		fields(clusters, "spec.bootstrap", "recovery"),
		fields(clusters, "spec.backup", "storagePath pods"+credentials),
		fields(clusters, annotations, naming.AnnotationV1Alpha1Backup+" "+naming.AnnotationPruneTimelines),
		[]Rule{{Resource: clusters, Path: []string{"spec", "tls", "secretRef"}, readsSecret: true}},

		initialSQL(clusters), initialSQL("mysqldatabases"),
	)
}

func initialSQL(resource string) []Rule {
	return []Rule{
		{Resource: resource, Path: []string{"spec", "initialSQL", "configMapRef"}, readsConfigMap: true},
		{Resource: resource, Path: []string{"spec", "initialSQL", "secretRef"}, readsSecret: true},
	}
}

// Resources returns the resources that have rules, sorted.
func Resources() []string {
	var resources []string
	for _, rule := range Rules() {
		resources = append(resources, rule.Resource)
	}
	slices.Sort(resources)
	return slices.Compact(resources)
}

// fields returns a rule for each of the names, which are separated by spaces.
func fields(resource, parent, names string) []Rule {
	var rules []Rule
	for name := range strings.FieldsSeq(names) {
		rules = append(rules, Rule{Resource: resource, Path: append(strings.Split(parent, "."), name)})
	}
	return rules
}

// Field returns the path as messages show it.
func (r Rule) Field() string {
	last := len(r.Path) - 1
	if strings.Contains(r.Path[last], "/") {
		return strings.Join(r.Path[:last], ".") + "[" + r.Path[last] + "]"
	}
	return strings.Join(r.Path, ".")
}

// Message is the answer to an author who lacks the permission.
func (r Rule) Message() string {
	const remedy = "ask for that permission, which the role edit includes, or "
	switch {
	case r.readsConfigMap:
		return r.Field() + ": you need permission to get this ConfigMap, because the operator copies its content; " +
			remedy + "name a ConfigMap that you may read"
	case r.readsSecret:
		return fmt.Sprintf("%s: you need permission to get this Secret, because the operator copies its content; "+
			remedy+"name a Secret that you may read", r.Field())
	case r.writesSecret:
		return r.Field() + ": you need permission to create Secrets in this namespace, because this field decides what one contains; " +
			remedy + "leave the field as it is"
	case r.record:
		return r.Field() + ": you need permission to create Jobs in this namespace, because this annotation names stored data and its " +
			"credentials; " + remedy + "omit the annotation"
	case r.pattern != "":
		return r.Field() + ": the operator gives such names to its own backups; choose another name"
	}
	return fmt.Sprintf("%s: you need permission to create Jobs in this namespace to set, change or remove this field, "+
		"because it controls what the operator's pods run or reach; "+remedy+"leave the field as it is", r.Field())
}

// Requirement is a permission that a change needs, and the rule that says so.
type Requirement struct {
	Permission Permission
	Rule       Rule
}

// Required returns what the author of a change must be allowed to do. old is nil for a new object.
func Required(resource string, old, updated map[string]any) []Requirement {
	var required []Requirement
	for _, rule := range Rules() {
		if rule.Resource != resource {
			continue
		}
		if value := lookUp(updated, rule.Path); !reflect.DeepEqual(lookUp(old, rule.Path), value) {
			if permission, needed := rule.permission(value); needed {
				required = append(required, Requirement{permission, rule})
			}
		}
	}
	return required
}

// permission returns what is needed to give the field a new value, which is nil if the field is removed.
func (r Rule) permission(value any) (permission Permission, needed bool) {
	switch {
	case r.readsConfigMap:
		name, _ := lookUp(value, []string{"name"}).(string)
		return getConfigMap(name), value != nil
	case r.readsSecret:
		name, _ := lookUp(value, []string{"name"}).(string)
		return getSecret(name), value != nil
	case r.writesSecret:
		return createSecrets(), value != nil
	case r.pattern != "":
		text, _ := value.(string)
		return createJobs(), regexp.MustCompile(r.pattern).MatchString(text)
	}
	return createJobs(), value != nil || !r.record
}

// lookUp returns nil if the field is absent.
func lookUp(value any, path []string) any {
	for _, name := range path {
		parent, _ := value.(map[string]any)
		value = parent[name]
	}
	return value
}
