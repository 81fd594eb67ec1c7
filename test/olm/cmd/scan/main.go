// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
)

func main() {
	dir := flag.String("bundle", "", "directory of the bundle")
	tool := flag.String("kube-score", "", "path of the kube-score binary")
	accepted := flag.String("accepted", "", "file with the accepted findings and their reasons")
	flag.Parse()
	if err := run(context.Background(), *dir, *tool, *accepted); err != nil {
		fmt.Fprintln(os.Stderr, "scan:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, dir, tool, acceptedFile string) error {
	text, err := os.ReadFile(acceptedFile)
	if err != nil {
		return fmt.Errorf("read accepted findings: %w", err)
	}
	accepted, err := parseAccepted(string(text))
	if err != nil {
		return fmt.Errorf("parse %s: %w", acceptedFile, err)
	}
	b, err := readBundle(dir)
	if err != nil {
		return err
	}
	scored, err := kubeScore(ctx, tool, b)
	if err != nil {
		return err
	}
	violations, err := podSecurity(b.deployments)
	if err != nil {
		return err
	}
	if err := compare(slices.Concat(scored, violations, escalations(b)), accepted); err != nil {
		return fmt.Errorf("the bundle does not match %s:\n%w", acceptedFile, err)
	}
	fmt.Printf("scan: no findings in the bundle other than the %d accepted ones\n", len(accepted))
	return nil
}
