// SPDX-License-Identifier: Apache-2.0

package naming

// OwnerAutopilot is the field owner of status.autopilot, the condition PerformanceNormal and the autopilot's resizes.
const OwnerAutopilot = "mysql-operator/autopilot"

// AnnotationAutopilot is on each pod whose size or settings the autopilot has changed. It identifies the values that
// the pod has received.
const AnnotationAutopilot = Group + "/autopilot"
