package regent

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"os"
	"slices"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// reportInterval is how often a worker with tasks reports itself. The server lists it for four times as long.
	reportInterval = 15 * time.Second
	// changeInterval is how soon it reports again if it has become full or free.
	changeInterval = 2 * time.Second
	// firstReportTime is how long the first report waits for the last definition.
	firstReportTime = 5 * time.Second
	// aliveInterval is how often a worker writes the file that REGENT_WORKER_ALIVE_FILE names.
	aliveInterval = 5 * time.Second
)

// report keeps the worker in the server's list and its definitions active, until ctx is done. A failure stops nothing.
func (s *supervisor) report(ctx context.Context) {
	id, c := uuid.NewString(), s.client.once()
	body := rest.WorkerReport{Name: defaultName()}
	body.Schedules = []rest.ReportedSchedule{}
	for _, d := range s.schedules {
		body.Schedules = append(body.Schedules, rest.ReportedSchedule{Queue: d.queue, Name: d.Name})
	}
	// The removal could overtake an interrupted report, which would then list the worker again.
	requests, interrupt := outlive(ctx, stopTime)
	defer interrupt()
	var logged []string
	for active := true; active; active = s.awaitReport(ctx, body.Tasks) {
		body.Tasks = s.reportedTasks()
		limited, cancel := context.WithTimeout(requests, reportInterval)
		response, err := call[rest.WorkerReportResponse](limited, c, transient, func(ctx context.Context) (*http.Response, error) {
			return c.ReportWorker(ctx, id, body)
		})
		cancel()
		if rejected(err) {
			response.Warnings = []string{"it cannot report itself: " + err.Error()}
		} else if err != nil {
			continue
		}
		for _, warning := range response.Warnings {
			if !slices.Contains(logged, warning) {
				s.logger.Warn("regent: worker has a warning", "warning", warning)
			}
		}
		logged = response.Warnings
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), stopTime)
	defer cancel()
	_, _ = call[rest.WorkerRemoval](ctx, c, transient, func(ctx context.Context) (*http.Response, error) { return c.RemoveWorker(ctx, id) })
}

// awaitFirstReport waits until all tasks have their definitions, or for firstReportTime and until one has. It reports false
// after a stop.
func (s *supervisor) awaitFirstReport() bool {
	for due := time.Now().Add(firstReportTime); ; {
		if n := len(s.reportedTasks()); n == len(s.defined) || n > 0 && time.Now().After(due) {
			return s.stopping.Err() == nil
		}
		if !sleep(s.stopping, 50*time.Millisecond) {
			return false
		}
	}
}

// awaitReport reports whether ctx is still active when the next report is due.
func (s *supervisor) awaitReport(ctx context.Context, reported []rest.ReportedTask) bool {
	same := func(a, b rest.ReportedTask) bool { return orZero(a.WaitsFor) == orZero(b.WaitsFor) }
	for due := time.Now().Add(reportInterval); sleep(ctx, min(changeInterval, time.Until(due))); {
		if time.Until(due) <= 0 || !slices.EqualFunc(reported, s.reportedTasks(), same) {
			return true
		}
	}
	return false
}

// reportedTasks leaves out a task that waits for its definition, because the server would also wait for it before it responds.
func (s *supervisor) reportedTasks() (tasks []rest.ReportedTask) {
	for _, r := range s.consumers {
		if r.definition == nil || !isClosed(s.defined[r.queue]) {
			continue
		}
		task := rest.ReportedTask{Queue: r.queue, Definition: *r.definition}
		if loop, started := s.taskLoops.Load(r.queue); started {
			w := loop.(*worker)
			w.mu.Lock()
			task.Running, task.WaitsFor = int32(len(w.dispatcher.running)), optional(w.dispatcher.waitsFor())
			w.mu.Unlock()
		}
		tasks = append(tasks, task)
	}
	return tasks
}

// showAlive writes the file for an orchestrator's liveness check until ctx is done. That does not depend on the server,
// because restarting workers would not end an outage.
func (s *supervisor) showAlive(ctx context.Context) {
	path := os.Getenv("REGENT_WORKER_ALIVE_FILE")
	for active := path != ""; active; active = sleep(ctx, aliveInterval) {
		if err := touch(path); err != nil {
			s.logger.Warn("regent: cannot write REGENT_WORKER_ALIVE_FILE", "error", err)
		}
	}
}

func touch(path string) error {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	return cmp.Or(file.Close(), os.Chtimes(path, time.Now(), time.Now()))
}

// defaultName is the name of this process in the list of workers, and as the holder of leases.
func defaultName() string {
	host, _ := os.Hostname() // without it, the process id still helps
	return cmp.Or(os.Getenv("REGENT_WORKER_NAME"), fmt.Sprintf("%s:%d", host, os.Getpid()))
}
