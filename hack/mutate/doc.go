// SPDX-License-Identifier: Apache-2.0

// Command mutate prepares mutation tests. It writes copies of source files in which every
// condition can be negated, and every bound shifted by one.
//
//	mutate OUTPUT-DIR PACKAGE FILE...
//
// Compiled with OUTPUT-DIR/overlay.json the package applies the mutation selected by the environment variable MUTANT, a
// line number of OUTPUT-DIR/mutants. One build serves all mutations, so hundreds take only minutes; see make mutate.
package main
