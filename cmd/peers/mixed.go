package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/cmd/benchkit"
)

const (
	// Of 100 jobs, failingJobs fail in every attempt and slowJobs take slowJobMs. The others take quickJobMs.
	failingJobs, slowJobs = 1, 3
	quickJobMs, slowJobMs = 20, 5000

	// lateAfter is the longest wait that does not count as late. A run goes on for this long after its last push, so
	// that every job has had the time to start.
	lateAfter = time.Second
	// mixedWarmUp is the first part of a run, whose jobs are not measured.
	mixedWarmUp = 2 * time.Second
)

// job is the part of a payload that tells the handler what to do.
type job struct {
	Number int  `json:"number"`
	WorkMs int  `json:"workMs"`
	Fails  bool `json:"fails"`
}

// jobStart is the start of a handler call.
type jobStart struct {
	Number int
	Ms     float64 // since the application read "start"
}

// mixedJobs returns the jobs of a run. Every system gets the same ones. The shares are exact in each 1,000 jobs, and
// the order is random within them.
func mixedJobs(o benchkit.Options) (jobs []job) {
	random := rand.New(rand.NewPCG(1, 0))
	for n := int((mixedWarmUp + o.Duration).Seconds() * float64(o.Rate)); len(jobs) < n; {
		for _, draw := range random.Perm(1000)[:min(1000, n-len(jobs))] {
			j := job{Number: len(jobs), WorkMs: quickJobMs, Fails: draw%100 < failingJobs}
			if draw%100 >= 100-slowJobs {
				j.WorkMs = slowJobMs
			}
			jobs = append(jobs, j)
		}
	}
	return jobs
}

// mixedPayloads adds each job to one of the usual payloads.
func mixedPayloads(o benchkit.Options) (all []json.RawMessage) {
	jobs := mixedJobs(o)
	for i, payload := range payloads(o, len(jobs)) {
		encoded, _ := json.Marshal(jobs[i])
		all = append(all, fmt.Appendf(nil, `%s,"job":%s}`, strings.TrimSuffix(payload, "}"), encoded))
	}
	return all
}

// mixedRun measures how long jobs wait for their first start while some handlers are slow or fail.
type mixedRun struct {
	*application
	output bytes.Buffer // the application logs each failed job, so its log is shown only with an error
	waits  *benchkit.Waits
}

func (m *mixedRun) start(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	m.log = &m.output
	_, err := m.application.start(ctx, dsn, o)
	return m, m.withLog(err)
}

// withLog adds the end of the application's log to an error, after stopping the application.
func (m *mixedRun) withLog(err error) error {
	if err == nil {
		return nil
	}
	if m.process != nil {
		m.process.kill()
	}
	return fmt.Errorf("%w\n%s", err, m.output.Bytes()[max(0, m.output.Len()-4000):])
}

func (m *mixedRun) WarmUp(ctx context.Context, _ time.Duration) error {
	if err := m.process.send("start"); err != nil {
		return m.withLog(err)
	}
	return m.withLog(m.process.sleep(ctx, mixedWarmUp))
}

func (m *mixedRun) Measure(ctx context.Context, _ *pgx.Conn) error {
	defer m.children.measure(m.process.cmd.Process.Pid)()
	return m.withLog(m.process.sleep(ctx, m.options.Duration+lateAfter))
}

func (m *mixedRun) Finish(ctx context.Context, _ *pgx.Conn) (benchkit.Measurement, error) {
	r, err := m.process.stop(ctx)
	if err == nil {
		err = r.checkJobs(mixedJobs(m.options))
	}
	if err != nil {
		return benchkit.Measurement{}, m.withLog(err)
	}
	var latencies []time.Duration
	latencies, m.waits = firstStarts(r.Starts, int(r.Pushed), m.options.Rate)
	return benchkit.Measurement{Messages: int64(len(latencies)), Elapsed: m.options.Duration, Latencies: latencies}, nil
}

// checkJobs fails unless every job was pushed, and only failing ones were started again.
func (r processReport) checkJobs(jobs []job) error {
	if r.Pushed != int64(len(jobs)) {
		return fmt.Errorf("%d of %d jobs were pushed", r.Pushed, len(jobs))
	}
	started := map[int]bool{}
	for _, s := range r.Starts {
		if started[s.Number] && !jobs[s.Number].Fails {
			return fmt.Errorf("job %d was delivered again, although it had not failed", s.Number)
		}
		started[s.Number] = true
	}
	return nil
}

// firstStarts returns the sorted waits of the jobs after the warm-up. A wait begins when the push was due, so an
// application gains nothing by falling behind with its pushes. For a job that did not start, it ends with the run.
func firstStarts(starts []jobStart, jobs, rate int) (waits []time.Duration, summary *benchkit.Waits) {
	due := func(number int) time.Duration { return time.Duration(number) * time.Second / time.Duration(rate) }
	end := due(jobs) + lateAfter
	first := slices.Repeat([]time.Duration{end}, jobs)
	for _, s := range starts {
		first[s.Number] = min(first[s.Number], time.Duration(s.Ms*float64(time.Millisecond)))
	}
	var late, unstarted float64
	for number := int(mixedWarmUp.Seconds()) * rate; number < jobs; number++ {
		wait := first[number] - due(number)
		waits = append(waits, wait)
		if wait > lateAfter {
			late++
		}
		if first[number] == end {
			unstarted++
		}
	}
	slices.Sort(waits)
	measured := float64(max(len(waits), 1))
	return waits, &benchkit.Waits{P90ms: benchkit.Percentile(waits, 0.9), LatePercent: 100 * late / measured, UnstartedPercent: 100 * unstarted / measured}
}
