// SPDX-License-Identifier: Apache-2.0

package plugin

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"golang.org/x/term"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/keelson-dev/mysql-operator/internal/kube/naming"
)

// Process is a command to run in a container.
type Process struct {
	// Container defaults to the mysql container.
	Container   string
	Command     []string
	In          io.Reader
	Out, ErrOut io.Writer
	// Terminal is set if the command runs in a terminal, which has no separate ErrOut.
	Terminal remotecommand.TerminalSizeQueue
}

// Exec implements Tool.Exec. Like kubectl, it uses WebSockets and falls back to SPDY.
func Exec(ctx context.Context, flags genericclioptions.RESTClientGetter, pod types.NamespacedName, p Process) error {
	config, err := flags.ToRESTConfig()
	if err != nil {
		return fmt.Errorf("read kubeconfig: %w", err)
	}
	api, err := corev1client.NewForConfig(config)
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	tty := p.Terminal != nil
	options := &corev1.PodExecOptions{
		Container: cmp.Or(p.Container, naming.ContainerMySQL), Command: p.Command, Stdin: true, Stdout: true, Stderr: !tty, TTY: tty,
	}
	url := api.RESTClient().Post().Resource("pods").Namespace(pod.Namespace).Name(pod.Name).SubResource("exec").
		VersionedParams(options, clientgoscheme.ParameterCodec).URL()
	websocket, err := remotecommand.NewWebSocketExecutor(config, http.MethodGet, url.String())
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	spdy, err := remotecommand.NewSPDYExecutor(config, http.MethodPost, url)
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	executor, err := remotecommand.NewFallbackExecutor(websocket, spdy, func(err error) bool {
		return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
	})
	if err != nil {
		return fmt.Errorf("connect: %w", err)
	}
	return executor.StreamWithContext(ctx, remotecommand.StreamOptions{
		Stdin: p.In, Stdout: p.Out, Stderr: p.ErrOut, Tty: tty, TerminalSizeQueue: p.Terminal,
	})
}

// descriptor returns the file descriptor of a stream, or -1.
func descriptor(stream any) int {
	if file, ok := stream.(*os.File); ok {
		return int(file.Fd())
	}
	return -1
}

func isTerminal(stream any) bool { return term.IsTerminal(descriptor(stream)) }

// interact connects the user's terminal to a command. In raw mode, Ctrl-C reaches the mysql client, which cancels the
// running statement.
func (s session) interact(ctx context.Context, t shellTarget, command []string) error {
	s.progress("Connecting to " + t.pod.Name + " as " + t.account + ".")
	terminal := descriptor(s.Streams.In)
	before, err := term.MakeRaw(terminal)
	if err != nil {
		return fmt.Errorf("set up the terminal: %w", err)
	}
	defer func() { _ = term.Restore(terminal, before) }() // it fails only if the terminal is gone
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	input, output := &keyboard{terminal: s.Streams.In, clock: s.Clock, refused: make(chan struct{})}, &errorTail{}
	go s.awaitExit(ctx, input.refused, cancel)
	err = s.Exec(ctx, s.flags, t.pod, Process{
		Command: command, In: input, Out: io.MultiWriter(s.Streams.Out, output),
		Terminal: &windowSizes{output: descriptor(s.Streams.Out), pause: func() bool { return s.pause(ctx, pollInterval) }},
	})
	select {
	case <-input.refused:
		return errNotUTF8
	default:
	}
	if err == nil {
		return nil
	}
	if remedy := output.remedy(t); remedy != "" {
		return fmt.Errorf("%w: %s", err, remedy)
	}
	return fmt.Errorf("run mysql in %s: %w", t.pod.Name, err)
}

// awaitExit cancels an exec session that does not end soon after a signal on exiting. One can stay open forever if its
// process exits while input is still on its way.
func (s session) awaitExit(ctx context.Context, exiting <-chan struct{}, cancel func()) {
	const timeout = 3 * time.Second
	select {
	case <-ctx.Done():
	case <-exiting:
		s.pause(ctx, timeout)
		cancel()
	}
}

// windowSizes reports changes of the terminal's size. It polls, because Windows has no signal for them.
type windowSizes struct {
	output int
	pause  func() bool
	last   remotecommand.TerminalSize
}

// Next returns the next size, or nil when the session has ended.
func (w *windowSizes) Next() *remotecommand.TerminalSize {
	for {
		width, height, err := term.GetSize(w.output)
		size := remotecommand.TerminalSize{Width: uint16(width), Height: uint16(height)} //nolint:gosec // terminals report 16 bits
		if err == nil && size != w.last {
			w.last = size
			return &size
		}
		if !w.pause() {
			return nil
		}
	}
}
