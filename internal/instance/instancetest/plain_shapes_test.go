// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package instancetest

import (
	"context"
	"flag"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/keelson-dev/mysql-operator/internal/testing/plain"
)

var (
	plainSeed   = flag.Uint64("plain.seed", 0, "seed of the shapes")
	plainShapes = flag.String("plain.shapes", "", "pattern that selects shapes")
)

// The shapes of one size share an instance, so each also runs beside what the earlier ones have left in its caches.
func TestPlainShapesGiveTheSameAnswers(t *testing.T) {
	pattern, err := regexp.Compile(*plainShapes)
	if err != nil {
		t.Fatalf("-plain.shapes: %v", err)
	}
	comparedAt(t, sizesOfShapes(t), func(p *pair) {
		shapes := slices.DeleteFunc(plain.Shapes(*plainSeed, p.mebibytes), func(s plain.Shape) bool { return !pattern.MatchString(s.Name) })
		if len(shapes) == 0 {
			p.t.Fatalf("-plain.shapes=%s selects no shape", pattern)
		}
		for _, shape := range shapes {
			p.besideIdleSessions(shape.Name, func(ctx context.Context) { p.compareShape(ctx, shape) })
		}
	})
}

func (p *pair) compareShape(ctx context.Context, shape plain.Shape) {
	const shown = 3
	var theirs []string
	var running sync.WaitGroup
	running.Go(func() { theirs = plain.Answers(ctx, p.theirs, shape.Steps) })
	ours := plain.Answers(ctx, p.ours, shape.Steps)
	if running.Wait(); ctx.Err() != nil {
		p.t.Fatalf("%s did not finish: %v", shape.Name, ctx.Err())
	}
	differences := map[bool]int{} // by whether the instance has reported an error
	for i, step := range shape.Steps {
		if strings.HasPrefix(theirs[i], plain.Failed) {
			p.t.Fatalf("%s is invalid on the plain server: %.600s\n%s", shape.Name, step.SQL, theirs[i])
		}
		if ours[i] == theirs[i] {
			continue
		}
		failed := strings.HasPrefix(ours[i], plain.Failed)
		if differences[failed]++; differences[failed] <= shown {
			p.t.Errorf("%s, seed %d, step %d: %.600s\n   plain | %s\ninstance | %s", shape.Name, *plainSeed, i, step.SQL, theirs[i], ours[i])
		}
	}
	p.t.Logf("total of %s at %dMi: %d statements, %d errors, %d other differences",
		shape.Name, p.mebibytes, len(shape.Steps), differences[true], differences[false])
}
