// SPDX-License-Identifier: Apache-2.0

package access

import (
	"fmt"
	"strings"
)

// Variable is a named CEL expression. The API server evaluates it at most once for a request, and only if it is used.
type Variable struct{ Name, Expression string }

// Variables returns the variables that the expressions of the rules use. The permission is one of them, because the
// cost limit of a policy allows only 28 authorization checks. dyn lets one policy name the fields of several kinds.
func Variables() []Variable {
	return []Variable{
		{"before", "request.operation == 'CREATE' ? dyn({}) : dyn(oldObject)"},
		{"after", "dyn(object)"},
		{"mayCreateJobs", createJobs().check("''")},
	}
}

// Expression returns the rule for a ValidatingAdmissionPolicy. It is true if the request is allowed. The authorizer is
// asked last, so a request that leaves the field alone, such as the removal of a finalizer, never depends on it.
func (r Rule) Expression() string {
	before, after := optional("before", r.Path), optional("after", r.Path)
	allowed := "variables.mayCreateJobs"
	switch {
	case r.readsConfigMap:
		allowed = "!" + after + ".hasValue() || " + getConfigMap("").check(after+".value().name")
	case r.readsSecret:
		allowed = "!" + after + ".hasValue() || " + getSecret("").check(after+".value().name")
	case r.writesSecret:
		allowed = "!" + after + ".hasValue() || " + createSecrets().check("''")
	case r.record:
		allowed = "!" + after + ".hasValue() || " + allowed
	case r.pattern != "":
		allowed = fmt.Sprintf("!%s.orValue('').matches(%q) || %s", after, r.pattern, allowed)
	}
	return fmt.Sprintf("request.resource.resource != %q || %s == %s || %s", r.Resource, before, after, allowed)
}

// optional returns the expression for a field that may be absent.
func optional(variable string, path []string) string {
	return "variables." + variable + "[?'" + strings.Join(path, "'][?'") + "']"
}

// check returns the equivalent of a SubjectAccessReview. name is an expression for the name of the object.
func (p Permission) check(name string) string {
	return fmt.Sprintf("authorizer.group(%q).resource(%q).namespace(request.namespace).name(%s).check(%q).allowed()",
		p.Group, p.Resource, name, p.Verb)
}
