// SPDX-License-Identifier: Apache-2.0

package source

import (
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
	"github.com/keelson-dev/mysql-operator/internal/pki"
	"github.com/keelson-dev/mysql-operator/internal/task"
)

// Credentials are the contents of the mounted Secret naming.SecretBackup.
type Credentials struct {
	CAFile, CertFile, KeyFile       string
	BackupPassword, CatchupPassword string
}

// ReadCredentials reads the passwords in a directory and checks that the certificate files are usable.
func ReadCredentials(dir string) (Credentials, error) {
	c := certificateFiles(dir)
	var errBackup, errCatchup error
	c.BackupPassword, errBackup = readPassword(filepath.Join(dir, naming.KeyBackupPassword))
	c.CatchupPassword, errCatchup = readPassword(filepath.Join(dir, naming.KeyCatchupPassword))
	_, errTLS := certificates(dir).Material()
	if err := errors.Join(errBackup, errCatchup, errTLS); err != nil {
		return Credentials{}, fmt.Errorf("read the backup client Secret: %w", err)
	}
	return c, nil
}

// DonorFlags let the cluster's instances clone a temporary server. Offline mode keeps the accounts in its data out.
func (c Credentials) DonorFlags(port int) []string {
	return []string{
		"--skip-networking=OFF", "--port=" + strconv.Itoa(port), "--require-secure-transport=ON",
		"--offline-mode=ON", "--plugin-load-add=mysql_clone.so",
		"--ssl-ca=" + c.CAFile, "--ssl-cert=" + c.CertFile, "--ssl-key=" + c.KeyFile,
	}
}

// Certificates returns the certificate and the CAs in a directory, as they are at each handshake.
func Certificates(dir string) pki.Source { return certificates(dir) } //nolint:ireturn // the type has no other use

// ServerTLS lets a backup pod admit one role of its cluster.
func ServerTLS(c task.Cluster, role string) *tls.Config {
	return pki.ServerTLS(Certificates(c.CredentialsDir), func(peer pki.Identity) error {
		if peer.Role != role {
			return fmt.Errorf("%w: %s may not use this port", pki.ErrIdentity, peer)
		}
		return pki.AcceptCluster(c.Namespace, c.Name)(peer)
	}, time.Now)
}

func certificateFiles(dir string) Credentials {
	return Credentials{
		CAFile:   filepath.Join(dir, naming.KeyCACert),
		CertFile: filepath.Join(dir, naming.KeyTLSCert),
		KeyFile:  filepath.Join(dir, naming.KeyTLSKey),
	}
}

func readPassword(file string) (string, error) {
	text, err := os.ReadFile(file) //nolint:gosec // a mounted Secret
	if err != nil {
		return "", err
	}
	password := strings.TrimSpace(string(text))
	if password == "" {
		return "", fmt.Errorf("%s is empty", file)
	}
	return password, nil
}

// certificates is the directory of the Secret. It is read at each handshake, because certificates are renewed in place.
type certificates string

// Material implements pki.Source.
func (dir certificates) Material() (pki.Material, error) {
	files := certificateFiles(string(dir))
	bundle, errCA := os.ReadFile(files.CAFile)
	cert, errCert := os.ReadFile(files.CertFile)
	key, errKey := os.ReadFile(files.KeyFile)
	if err := errors.Join(errCA, errCert, errKey); err != nil {
		return pki.Material{}, err
	}
	return pki.ParseMaterial(pki.Pair{CertPEM: cert, KeyPEM: key}, bundle)
}
