// SPDX-License-Identifier: Apache-2.0

package main

// The operator's image has no CA certificates. Without these roots, the binlog archiver, the deletion of backups and
// the audit sink could not verify a server with a public certificate, such as Amazon S3. They are used only if the
// system has none.
import _ "golang.org/x/crypto/x509roots/fallback"
