// SPDX-License-Identifier: Apache-2.0

package naming

// AdviceSeriesBack is part of the message about data of a different MySQL series than the image. The operator
// searches for it to report the reason SeriesRefused for an instance. Do not change the text: pods keep
// their old manager after an operator upgrade and still send it.
const AdviceSeriesBack = "set spec.image or spec.version back"

// AdviceDonorMemory is part of the message of an instance whose donor has too little memory for a clone.
const AdviceDonorMemory = "raise the memory limit of the cluster to "
