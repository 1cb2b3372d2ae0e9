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
	"time"
)

// processTimeout limits how long an application may take to start, which includes filling a queue, and to stop.
const processTimeout = 2 * time.Minute

// process is a running program of the folder apps. All of them are controlled in the same way:
//
//  1. The program reads its processConfig from standard input, connects, and prints "ready".
//  2. It starts its load when it reads the JSON string "start". A program that pushes also reads "begin" and "end",
//     which delimit the measured part.
//  3. It prints "progress" whenever it has handled another ReportEvery messages.
//  4. When standard input is closed, it stops gracefully and prints its processReport.
//
// In the mixed workload, a program pushes each of the Payloads once, payload n at n/Rate seconds after "start", and
// without waiting for earlier pushes. Its handler does what the payload's job says.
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
	Payloads    []json.RawMessage `json:"payloads"`
	Fill        int               `json:"fill"` // jobs that a peer stores before it is ready
	Mixed       bool              `json:"mixed"`
	Consume     bool              `json:"consume"`
	Handlers    int               `json:"handlers"`
	Batches     bool              `json:"batches"`
	ReportEvery int               `json:"reportEvery"`
	Callers     int               `json:"callers"`
	Rate        int               `json:"rate"`
	Partitions  int               `json:"partitions"` // 0: pushes name none
	Via         string            `json:"via"`
	Headers     json.RawMessage   `json:"headers"`
}

type processReport struct {
	Pushed, Handled, Distinct int64
	Starts                    []jobStart // of every handler call in the mixed workload
	// The remaining fields cover the time from "begin" to "end".
	MeasuredPushes int64
	Elapsed        time.Duration
	Latencies      []time.Duration
}

// startProcess returns when the program is ready.
func startProcess(ctx context.Context, cmd *exec.Cmd, cfg processConfig) (_ *process, err error) {
	p := &process{cmd: cmd, ready: make(chan struct{}), progress: make(chan struct{}, 2*progressSteps), exited: make(chan struct{})}
	if cmd.Stderr == nil {
		cmd.Stderr = os.Stderr
	}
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
	if err = p.send(cfg); err == nil {
		var ready bool
		if ready, err = p.await(ctx, p.ready, processTimeout); err == nil && !ready {
			err = errors.New("the application did not start in time")
		}
	}
	if err != nil {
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
			close(p.ready)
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
	_ = p.cmd.Process.Kill()
	<-p.exited
}
