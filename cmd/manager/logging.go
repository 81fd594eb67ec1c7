// SPDX-License-Identifier: Apache-2.0

package main

import (
	"flag"
	"fmt"
	"math"
	"slices"
	"strconv"

	"github.com/go-logr/logr"
	uberzap "go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/keelson-dev/mysql-operator/internal/observability/audit"
)

// defaultLogLevel applies LOG_LEVEL to parsed flags, unless they set the level. OLM cannot set flags.
func defaultLogLevel(flags *flag.FlagSet, level string) error {
	const name = "zap-log-level"
	explicit := false
	flags.Visit(func(f *flag.Flag) { explicit = explicit || f.Name == name })
	if explicit || level == "" {
		return nil
	}
	// A level has eight bits, so a larger number could wrap around and silence the log.
	if number, _ := strconv.Atoi(level); number > math.MaxInt8 || flags.Set(name, level) != nil {
		return fmt.Errorf("LOG_LEVEL must be debug, info, error, panic or an integer from 1 to %d, not %q", math.MaxInt8, level)
	}

	return nil
}

// newLogger returns the operator's logger.
func newLogger(options *zap.Options) logr.Logger {
	named := uberzap.WrapCore(func(core zapcore.Core) zapcore.Core { return crNameCore{core} })

	return zap.New(zap.UseFlagOptions(options), zap.RawZapOpts(named))
}

// newAuditLogger returns a logger that writes every line. The operator's logger drops all but each hundredth line when
// one message repeats more than 100 times a second, unless its level is at least this verbose.
func newAuditLogger(options zap.Options) logr.Logger {
	const unsampled = zapcore.Level(-2)
	options.Level = unsampled

	return newLogger(&options).WithName("audit")
}

// crNameCore adds the key crName to the logger of each reconcile. controller-runtime gives that logger the keys
// namespace and name, but a log line may use name again for a child object.
type crNameCore struct{ zapcore.Core }

// With implements zapcore.Core.
func (c crNameCore) With(fields []zapcore.Field) zapcore.Core {
	find := func(key string) int {
		return slices.IndexFunc(fields, func(f zapcore.Field) bool { return f.Key == key })
	}
	if at := find("name"); at >= 0 && find("namespace") >= 0 {
		name := fields[at]
		name.Key = audit.LogCRName
		fields = append(slices.Clone(fields), name)
	}

	return crNameCore{c.Core.With(fields)}
}
