// SPDX-License-Identifier: Apache-2.0

// Package jsontypes builds the SQL that copies a JSON document exactly. MySQL sends a document only as text, which does
// not show whether a scalar is a date, a decimal, an unsigned integer or a binary string. The types are therefore read
// beside the text, with one letter for each value in the order of the text.
package jsontypes
