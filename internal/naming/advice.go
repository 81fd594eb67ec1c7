// SPDX-License-Identifier: Apache-2.0

package naming

// AdviceSeriesBack is part of the message about data of a different MySQL series than the image. kubectl mysql
// searches for it, so that it does not suggest accepting data loss when no data is missing. Do not change the text:
// pods keep their old manager after an operator upgrade and still send it.
const AdviceSeriesBack = "set spec.image or spec.version back"
