// SPDX-License-Identifier: Apache-2.0

package wire

import "google.golang.org/grpc/codes"

// DonorLacksMemory is the code with which LendClone refuses until the memory limit is raised. ResourceExhausted stands
// for the donor's volume.
const DonorLacksMemory = codes.OutOfRange
