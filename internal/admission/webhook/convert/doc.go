// SPDX-License-Identifier: Apache-2.0

// Package convert serves internal/admission/conversion as a conversion webhook. It is a separate package because
// controller-runtime's webhook code depends on API clients, which conversion may not import.
package convert
