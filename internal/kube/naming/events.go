// SPDX-License-Identifier: Apache-2.0

package naming

// TableEvents is the replicated table in which the primary records the state of each scheduled event.
const TableEvents = "keelson_events"
