package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// processTimeout limits how long an application may take to start, which includes filling a queue, and to stop.
const processTimeout = 2 * time.Minute

// process is a running program of the folder apps. All of them are controlled in the same way:
//
//  1. The program reads its processConfig from standard input, connects, and prints "ready".
//  2. It starts its load when it reads the JSON string "start". It prints "ready" again when a handler is first called.
//  3. It prints "progress" whenever it has handled another ReportEvery messages.
//  4. A number on standard input is a new rate. The program stops its callers, waits until their messages are handled,
//     prints "ready", and starts the callers again.
//  5. When standard input is closed, it stops in the same way, ends its handlers and prints its processReport.
//
// Callers that have handlers stay at most 1,000 messages ahead of them. Without a limit, the CPU time that goes into a
// growing backlog would be charged to the messages that were handled.
type process struct {
	cmd      *exec.Cmd
	input    io.WriteCloser
	ready    chan struct{}
	progress chan struct{}
	exited   chan struct{}

	// These are valid once exited is closed.
	report processReport
	err    error
}

type processConfig struct {
	System      string            `json:"system"`
	Client      string            `json:"client"`
	DSN         string            `json:"dsn"`
	URL         string            `json:"url"`
	SDK         string            `json:"sdk"`
	Program     string            `json:"program"` // the server that a Django worker starts
	Payloads    []json.RawMessage `json:"payloads"`
	Install     bool              `json:"install"` // only create the schema and store Backlog jobs
	Backlog     int               `json:"backlog"`
	Task        bool              `json:"task"`
	Returns     bool              `json:"returns"`   // the task returns a small value
	Reconnect   bool              `json:"reconnect"` // Django keeps no connection open
	Consume     bool              `json:"consume"`
	Handlers    int               `json:"handlers"`
	Batches     bool              `json:"batches"`
	ReportEvery int               `json:"reportEvery"`
	Callers     int               `json:"callers"`
	Connections int               `json:"connections"` // of each pool
	Rate        int               `json:"rate"`
	Partitions  int               `json:"partitions"` // 0: pushes name none
	Via         string            `json:"via"`

	// Only the Go application reads these.
	Keyed            bool `json:"keyed,omitempty"`
	RetentionSeconds int  `json:"retentionSeconds,omitempty"`
}

type processReport struct {
	Pushed, Handled, Distinct int64
	Timings                   []timing           // of every message that a caller has pushed
	Counts                    map[string]float64 // only from steps.py
}

// startProcess returns when the program is ready.
func startProcess(ctx context.Context, cmd *exec.Cmd, cfg processConfig) (_ *process, err error) {
	p := &process{cmd: cmd, ready: make(chan struct{}, 2), progress: make(chan struct{}, 2*progressSteps), exited: make(chan struct{})}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that kill also reaches its workers
	cmd.Stderr = os.Stderr
	if p.input, err = cmd.StdinPipe(); err != nil {
		return nil, err
	}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("start the application, which make bench builds: %w", err)
	}
	go p.read(output)
	if err := p.request(ctx, cfg); err != nil {
		p.kill()
		return nil, err
	}
	return p, nil
}

func (p *process) read(output io.Reader) {
	defer close(p.exited)
	lines := bufio.NewReader(output)
	for {
		line, err := lines.ReadString('\n')
		switch {
		case err != nil:
			p.err = errors.Join(p.err, p.cmd.Wait())
			return
		case line == "ready\n":
			p.ready <- struct{}{}
		case line == "progress\n":
			select {
			case p.progress <- struct{}{}:
			default: // redeliveries, which the final check reports
			}
		case json.Unmarshal([]byte(line), &p.report) != nil:
			p.err = fmt.Errorf("unexpected output %.200q", line)
		}
	}
}

func (p *process) send(value any) error { return json.NewEncoder(p.input).Encode(value) }

// request sends a value, and waits until the program is ready.
func (p *process) request(ctx context.Context, value any) error {
	if err := p.send(value); err != nil {
		return err
	}
	ready, err := p.await(ctx, p.ready, processTimeout)
	if err == nil && !ready {
		return errors.New("the application did not get ready in time")
	}
	return err
}

// await reports whether an event came within the limit. A nil event never comes.
func (p *process) await(ctx context.Context, event <-chan struct{}, limit time.Duration) (bool, error) {
	select {
	case <-event:
		return true, nil
	case <-time.After(limit):
		return false, nil
	case <-p.exited:
		return false, errors.Join(errors.New("the application exited early"), p.err)
	case <-ctx.Done():
		return false, ctx.Err()
	}
}

// sleep fails if the program exits meanwhile.
func (p *process) sleep(ctx context.Context, length time.Duration) error {
	_, err := p.await(ctx, nil, length)
	return err
}

// stop ends the program gracefully.
func (p *process) stop(ctx context.Context) (processReport, error) {
	defer p.kill()
	if err := p.input.Close(); err != nil {
		return processReport{}, err
	}
	select {
	case <-p.exited:
		return p.report, p.err
	case <-time.After(processTimeout):
		return processReport{}, errors.New("the application did not stop in time: a pushed message may not have arrived")
	case <-ctx.Done():
		return processReport{}, ctx.Err()
	}
}

func (p *process) kill() {
	select {
	case <-p.exited:
	default:
		_ = syscall.Kill(-p.cmd.Process.Pid, syscall.SIGKILL)
		<-p.exited
	}
}
