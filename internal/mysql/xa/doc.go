// SPDX-License-Identifier: Apache-2.0

// Package xa keeps a starting mysqld from losing XA transactions (ADR 0092).
//
// At each start, mysqld puts the XIDs of its last binlog and of InnoDB's prepared transactions into a search tree, and
// rolls back every transaction that it then fails to find there. Its comparison of XIDs is no order, so the search can
// fail. A guarded start takes three steps:
//
//  1. Guard.Arm reads the XIDs from the data directory. If mysqld could confuse them, it adds a binlog that lists their
//     outcomes in a sequence for which every search succeeds. mysqld recovers from that stand-in.
//  2. Guard.Disarm empties the stand-in, before anything else can read it.
//  3. Outcomes.Settle checks the result.
//
// A start that is interrupted begins again with the first step.
package xa
