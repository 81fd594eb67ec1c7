// SPDX-License-Identifier: Apache-2.0

// Package component is the extension point of the instance manager. A feature that is not part of high availability
// runs as a Component, beside the manager's loop and isolated from it:
//
//   - It has its own goroutine, so it cannot delay hang detection.
//   - It has its own database connections. If it exhausted the manager's pool, the manager would report mysqld as
//     unresponsive, and the operator would replace a healthy primary.
//   - An error or a panic is logged and the component is restarted. Neither stops the manager or mysqld.
//
// To add a component, implement Component in a new package and register it in cmd/manager/instance.go.
package component
