// SPDX-License-Identifier: Apache-2.0

// Package generate derives a database, its rows and later statements from a seed. It does no I/O.
//
// Names begin with an ID that is unique on the server: s7 is the database of seed 7, s7t2 a table or another object in
// it, and s7t2c3 a column. A message can thus be traced to its seed and object, however it quotes them.
package generate
