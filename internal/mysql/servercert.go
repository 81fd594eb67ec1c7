// SPDX-License-Identifier: Apache-2.0

package mysql

import "context"

// PresentCertificate makes the main port present the certificate in these files to new connections. If mysqld refuses
// them, it keeps presenting the previous one.
func (s *Server) PresentCertificate(ctx context.Context, cert, key string) error {
	if err := s.exec(ctx, "select certificate", `SET GLOBAL ssl_cert = ?, GLOBAL ssl_key = ?`, cert, key); err != nil {
		return err
	}
	return s.ReloadTLS(ctx)
}
