// SPDX-License-Identifier: Apache-2.0

// Command bundle post-processes the OLM bundle that operator-sdk generates. It adds what the generator cannot know, and
// removes what is not reproducible or would make OLM fail.
package main
