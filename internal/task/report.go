// SPDX-License-Identifier: Apache-2.0

package task

// ReportDirectory is the directory for diagnosis reports below that of a cluster.
const ReportDirectory = "diagnosis"

// Report is a diagnosis report to store.
type Report struct {
	// Name is the file name. The names of a cluster's reports sort by time.
	Name    string `json:"name"`
	Content []byte `json:"content"`
}
