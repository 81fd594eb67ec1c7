// SPDX-License-Identifier: Apache-2.0

// Package sqlinput checks a user's SQL script on its way to the server. It refuses text that is invalid in the
// session's character set, which MySQL would truncate in the non-strict SQL mode of a dump. It also removes
// NO_AUTO_CREATE_USER, a default SQL mode of MySQL 5.7 that no longer exists.
package sqlinput
