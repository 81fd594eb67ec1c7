// SPDX-License-Identifier: Apache-2.0

package wire

import (
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// DonorLacksMemory is the code with which LendClone refuses until the memory limit is raised. ResourceExhausted stands
// for the donor's volume.
const DonorLacksMemory = codes.OutOfRange

// MemoryError is the refusal of a lease because the memory limit of the donor, or that of the recipient, is too low.
type MemoryError string

func (e MemoryError) Error() string { return string(e) }

// MemoryRefusal returns a MemoryError if an error of LendClone has the code DonorLacksMemory, and otherwise nil.
func MemoryRefusal(err error) error {
	if status.Code(err) != DonorLacksMemory {
		return nil
	}
	return MemoryError(status.Convert(err).Message())
}
