// SPDX-License-Identifier: Apache-2.0

// Package liveimport reconciles spec.import. It runs the Jobs that check and copy the source, and then the feed's pod,
// and stores each step in status.import before anything acts on it (ADR 0075).
package liveimport
