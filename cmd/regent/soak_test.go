package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/ingest"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// The soak: one push and four consumers work on a server that is killed again
// and again, and nothing may be lost, stored twice or come out of order.
const (
	soakQueue   = "soak"
	soakWorkers = 2 // per group
	// soakForget is how often a worker simulates a crash by acking only half of a delivery.
	soakForget = 25
	soakPause  = 50 * time.Millisecond
)

// soakPlan is the size of a run.
type soakPlan struct {
	events int
	kills  []soakKill
	limit  time.Duration
	lease  time.Duration
	batch  int // messages per pop
	parts  int // partitions per pop
	push   []string
}

// soakKill is due when this part of pushing and consuming is done.
type soakKill struct {
	at       float64
	postgres bool
}

func TestSoak(t *testing.T) {
	dbtest.Long(t) // REGENT_SOAK_EVENTS and REGENT_SOAK_MINUTES change its size and limit
	events := 50_000
	if dbtest.IsExploring() {
		events = 1_000_000
	}
	newSoak(t, soakPlan{
		events: envNumber(t, "REGENT_SOAK_EVENTS", events),
		kills:  []soakKill{{at: 0.15}, {at: 0.35, postgres: true}, {at: 0.55}, {at: 0.8}},
		limit:  time.Duration(envNumber(t, "REGENT_SOAK_MINUTES", 12)) * time.Minute,
		lease:  3 * time.Second, batch: 400, parts: 8,
	}).run()
}

// This is the soak in seconds. Its push gives up early, so that it has to be
// run again.
func TestGuaranteeAJobIsNeverLost(t *testing.T) {
	t.Parallel()
	newSoak(t, soakPlan{
		events: 10_000, kills: []soakKill{{at: 0.2}, {at: 0.5, postgres: true}}, limit: 2 * time.Minute,
		lease: time.Second, batch: 200, parts: 16,
		push: []string{"--retry-for", "200ms", "--batch", "50"},
	}).run()
}

func envNumber(t *testing.T, name string, otherwise int) int {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return otherwise
	}
	n, err := strconv.Atoi(text)
	require.NoError(t, err, name)
	require.Positive(t, n, name)
	return n
}

// soakTime returns the length of a soak: REGENT_SOAK_MINUTES, or its full length under make explore, or else 15 seconds.
func soakTime(t *testing.T, fullMinutes int) time.Duration {
	if !dbtest.IsExploring() {
		fullMinutes = 0
	}
	return max(time.Duration(envNumber(t, "REGENT_SOAK_MINUTES", fullMinutes))*time.Minute, 15*time.Second)
}

// chooseSeed returns REGENT_MODEL_SEED, or a new seed under make explore, or else 1.
func chooseSeed(t *testing.T) uint64 {
	seed := 1
	if dbtest.IsExploring() {
		seed = rand.Int()
	}
	seed = envNumber(t, "REGENT_MODEL_SEED", seed)
	t.Logf("REGENT_MODEL_SEED=%d", seed)
	return uint64(seed)
}

// soak is one run.
type soak struct {
	t        *testing.T
	plan     soakPlan
	dir      string // the server's data directory
	file     string // the events
	port     int
	url      string
	server   *clitest.Server
	groups   []*soakGroup
	reports  []ingest.Report // of every run of the push
	pushed   chan struct{}
	notified []string // what the kills hit
}

func newSoak(t *testing.T, plan soakPlan) *soak {
	t.Helper()
	root, err := clitest.NewDir()
	require.NoError(t, err)
	s := &soak{t: t, plan: plan, dir: filepath.Join(root, "data"), file: filepath.Join(root, "events.ndjson"),
		port: loopback.Port(t), pushed: make(chan struct{}),
		groups: []*soakGroup{{name: "billing"}, {name: "search"}}}
	s.url = fmt.Sprintf("http://127.0.0.1:%d", s.port)
	t.Cleanup(func() {
		s.stop()
		_ = os.RemoveAll(root)
	})
	require.NoError(t, writeEvents(s.file, plan.events))
	return s
}

func (s *soak) run() {
	s.start()
	made := clitest.Call(s.t, "", "queue", "configure", soakQueue, "--url", s.url, "--dedup-window", "1h")
	require.Equal(s.t, 0, made.Code, made.Err)
	ctx, cancel := context.WithTimeout(s.t.Context(), s.plan.limit)
	defer cancel()
	began := time.Now()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return s.push(ctx) })
	for _, g := range s.groups {
		for range soakWorkers {
			group.Go(func() error { return s.plan.consume(ctx, s.url, g) })
		}
	}
	for _, kill := range s.plan.kills {
		if !s.reach(ctx, kill.at) {
			break
		}
		s.kill(kill)
	}
	require.NoError(s.t, group.Wait(), "%s\n%s", s.state(), s.server.ErrOut)
	took := time.Since(began)
	s.audit()
	s.t.Log(s.summary(took))
}

// start starts the server, again on the same directory and port.
func (s *soak) start() {
	s.t.Helper()
	s.server = clitest.Launch(s.t, "dev", "--port", strconv.Itoa(s.port), "--data-dir", s.dir)
	require.Equal(s.t, s.url, s.server.URL)
}

// stop ends the server, and a PostgreSQL that a failed test left alone.
func (s *soak) stop() {
	if s.server != nil {
		endServer(s.server)
		endPostgres(s.dir)
	}
}

// endServer stops a server, by force when it does not.
func endServer(s *clitest.Server) {
	_ = s.Cmd.Process.Signal(syscall.SIGTERM)
	select {
	case <-s.Exited:
	case <-time.After(time.Minute):
		_ = s.Cmd.Process.Kill()
	}
}

// endPostgres ends the PostgreSQL of a directory that was left alone.
func endPostgres(dir string) {
	text, err := os.ReadFile(filepath.Join(dir, "pg", "postmaster.pid"))
	if err != nil {
		return
	}
	first, _, _ := strings.Cut(string(text), "\n")
	pid, err := strconv.Atoi(first)
	if err != nil || pid < 2 {
		return
	}
	// The pid may be another process's by now.
	if args, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)); err == nil && bytes.Contains(args, []byte(dir)) {
		_ = syscall.Kill(pid, syscall.SIGQUIT)
	}
}

// reach waits until this part of the work is done; false means that it never
// will be.
func (s *soak) reach(ctx context.Context, part float64) bool {
	for {
		done := s.pushedLines()
		for _, g := range s.groups {
			done += g.seenSoFar()
		}
		if float64(done) >= part*float64((1+len(s.groups))*s.plan.events) {
			return true
		}
		if client.Sleep(ctx, soakPause) != nil {
			return false
		}
	}
}

// pushedLines reads the progress file.
func (s *soak) pushedLines() int {
	select {
	case <-s.pushed:
		return s.plan.events
	default:
	}
	p, err := ingest.LoadProgress(s.file + ingest.ProgressSuffix)
	require.NoError(s.t, err)
	if p == nil {
		return 0
	}
	return int(p.Line)
}

func (s *soak) state() string {
	text := fmt.Sprintf("pushed %s", humanize.Comma(int64(s.pushedLines())))
	for _, g := range s.groups {
		text += fmt.Sprintf(", %s seen by %s", humanize.Comma(int64(g.seenSoFar())), g.name)
	}
	return text
}

// kill kills with -9 and waits until the server is healthy again.
func (s *soak) kill(k soakKill) {
	s.t.Helper()
	state, began, what := s.state(), time.Now(), "regent dev"
	if k.postgres {
		what = "its PostgreSQL"
		killPostgres(s.t, s.dir)
		require.Eventually(s.t, func() bool { return status(s.url+"/health") != http.StatusOK }, 10*time.Second, time.Millisecond)
	} else {
		s.server.Signal(s.t, os.Kill)
		s.start()
	}
	require.Eventually(s.t, func() bool { return status(s.url+"/health") == http.StatusOK }, time.Minute, 20*time.Millisecond, "%s", s.server.ErrOut)
	s.notified = append(s.notified, fmt.Sprintf("kill -9 of %s with %s; back after %.1f s", what, state, time.Since(began).Seconds()))
}

// push runs regent push until it is done.
func (s *soak) push(ctx context.Context) error {
	defer close(s.pushed)
	for {
		code, errOut, err := s.pushOnce(ctx)
		switch {
		case err != nil:
			return err
		case code == 0:
			return nil
		case code != term.ExitServer:
			return fmt.Errorf("push ended with %d: %s", code, errOut)
		}
		if err := client.Sleep(ctx, soakPause); err != nil {
			return err
		}
	}
}

func (s *soak) pushOnce(ctx context.Context) (code int, errOut string, err error) {
	cmd := clitest.Program(s.t, append([]string{"push", soakQueue, s.file, "--url", s.url,
		"--partition-key", "account", "--id-key", "$.id", "-o", "json"}, s.plan.push...)...)
	var out, output bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &output
	if err := cmd.Start(); err != nil {
		return 0, "", err
	}
	defer context.AfterFunc(ctx, func() { _ = cmd.Process.Kill() })()
	_ = cmd.Wait() // the exit code is checked
	if err := ctx.Err(); err != nil {
		return 0, "", err
	}
	code = cmd.ProcessState.ExitCode()
	if code != 0 && out.Len() == 0 { // it failed before starting
		return code, output.String(), nil
	}
	var rep ingest.Report
	if err := json.Unmarshal(out.Bytes(), &rep); err != nil {
		return 0, "", fmt.Errorf("report of push %q: %w; %s", out.String(), err, output.String())
	}
	s.reports = append(s.reports, rep)
	return code, output.String(), nil
}

// consume takes and acks until the group has everything and no lease is left:
// a pop that waits longer than a lease then finds nothing.
func (p soakPlan) consume(ctx context.Context, url string, g *soakGroup) error {
	c, err := client.NewHTTP(url, "", client.Retrier{})
	if err != nil {
		return err
	}
	defer c.Close()
	req := client.PopRequest{Queue: soakQueue, Group: g.name, Batch: p.batch, Partitions: p.parts,
		Wait: time.Second, Lease: p.lease, Mode: "all"}
	for taken := 1; ; {
		complete := g.seenSoFar() >= p.events
		if complete {
			req.Wait = p.lease + time.Second/2
		}
		floors := g.floors()
		messages, err := c.Pop(ctx, req)
		switch {
		case ctx.Err() != nil:
			return fmt.Errorf("consumer of %s: %w", g.name, context.Cause(ctx))
		case err != nil:
			if err := g.noteFailure(ctx, err); err != nil {
				return err
			}
			continue
		case len(messages) == 0:
			if complete {
				return nil
			}
			continue
		}
		runs, err := g.deliver(floors, messages)
		if err != nil {
			return err
		}
		forget := taken%soakForget == 0
		taken++
		if err := g.ack(ctx, c, runs, forget); err != nil {
			return err
		}
	}
}

// audit asks the server what it has stored.
func (s *soak) audit() {
	t := s.t
	var queued int64
	for _, rep := range s.reports {
		require.Zero(t, rep.Failed+rep.Skipped+rep.Buffered)
		require.Equal(t, rep.Lines, rep.Queued+rep.Duplicates)
		queued += rep.Queued
	}
	require.LessOrEqual(t, queued, int64(s.plan.events))
	require.NoFileExists(t, s.file+ingest.ProgressSuffix)
	s.plan.audit(t, s.url, s.groups)
}

// audit compares delivered and stored messages with the plan.
func (p soakPlan) audit(t *testing.T, url string, groups []*soakGroup) {
	t.Helper()
	for _, g := range groups {
		require.Equal(t, p.events, g.seenSoFar(), "events seen by %s", g.name)
		for k, key := range g.keys {
			require.Equal(t, soakShare(p.events, k), key.next, "events of %s seen by %s", soakAccount(k), g.name)
		}
	}
	// The groups saw every event, so an equal row count rules out duplicates.
	r, err := http.Post(url+"/api/v1/stats/refresh", "application/json", nil) // the list shows what was counted last
	require.NoError(t, err)
	require.NoError(t, r.Body.Close())
	require.Equal(t, http.StatusOK, r.StatusCode)
	list := clitest.Call(t, "", "queue", "list", "--url", url, "-o", "ndjson")
	require.Equal(t, 0, list.Code, list.Err)
	var q struct {
		Name       string
		Partitions int
		Messages   struct{ Total, Pending, Processing int }
	}
	require.NoError(t, json.Unmarshal([]byte(list.Out), &q))
	require.Equal(t, soakQueue, q.Name)
	require.Equal(t, min(soakKeys, p.events), q.Partitions)
	require.Equal(t, p.events, q.Messages.Total, "messages stored")
	require.Zero(t, q.Messages.Pending, "every ack is kept")
	require.Zero(t, q.Messages.Processing)
}

func (s *soak) summary(took time.Duration) string {
	var b strings.Builder
	var queued, duplicates int64
	for _, rep := range s.reports {
		queued += rep.Queued
		duplicates += rep.Duplicates
	}
	stored := s.plan.events // as audited
	fmt.Fprintf(&b, "%s events in %.1f s, %s a second, stored once each and seen by 2 groups of %d workers\n",
		humanize.Comma(int64(stored)), took.Seconds(), humanize.Comma(int64(float64(stored)/took.Seconds())), soakWorkers)
	for _, text := range s.notified {
		fmt.Fprintf(&b, "  %s\n", text)
	}
	fmt.Fprintf(&b, "  push: %d runs, %s queued, %s duplicates reported\n", len(s.reports), humanize.Comma(queued), humanize.Comma(duplicates))
	for _, g := range s.groups {
		fmt.Fprintf(&b, "  %s\n", g)
	}
	return b.String()
}

// writeEvents makes the file that is pushed.
func writeEvents(path string, events int) error {
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriter(f)
	for i := range events {
		_, _ = w.Write(append(soakEvent(i).text, '\n')) // Flush returns the error
	}
	return errors.Join(w.Flush(), f.Close())
}
