package regenttest_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
)

// A captureStep is a step of the cases that all clients share. Their file describes it.
type captureStep struct {
	Enqueue, ID, Debounce string
	Priority              regent.Priority
	Delay, ExpiresIn      int
	Duplicate, Canceling  bool
	Cancel                *int
	Sleep                 float64
	Run, States, Outputs  []string
	During                []captureStep
}

type captureCase struct {
	*testing.T
	client   *regent.Client
	captured *regenttest.Jobs
	task     *regent.Task[string, string]
	jobs     []*regent.Job[string]
	calls    []string
	during   []captureStep
}

func TestCaptureFollowsTheRulesOfTheServer(t *testing.T) {
	t.Parallel()
	var file struct {
		Cases []struct {
			Name  string
			Task  []string
			Steps []captureStep
		}
	}
	require.NoError(t, json.Unmarshal(must(os.ReadFile("../../internal/integration/testdata/capture.json")), &file))
	require.NotEmpty(t, file.Cases)
	for _, given := range file.Cases {
		t.Run(given.Name, func(t *testing.T) {
			keys := map[string]func(string) string{}
			for _, option := range given.Task {
				keys[option] = func(text string) string { return text[:1] }
			}
			c := &captureCase{T: t}
			c.client, c.captured = regenttest.Capture(t)
			c.task = regent.NewTaskWithOutput("task", regent.TaskOptions[string]{
				RetryLimit: new(0), Unique: slices.Contains(given.Task, "unique"), OrderBy: keys["orderBy"], OneRunPer: keys["oneRunPer"],
			}, c.handle)
			for _, step := range given.Steps {
				c.apply(step)
			}
		})
	}
}

func (c *captureCase) handle(_ context.Context, m regent.Message[string]) (string, error) {
	for _, step := range c.during {
		c.apply(step)
	}
	c.calls, c.during = append(c.calls, m.Value), nil
	switch {
	case strings.Contains(m.Value, "fail"):
		return "", errors.New(m.Value)
	case strings.Contains(m.Value, "hold-task"):
		return "", regent.Postpone(time.Hour, regent.HoldTask)
	case strings.Contains(m.Value, "hold-key"):
		return "", regent.RetryAfter(time.Hour, nil, regent.HoldKey)
	case strings.Contains(m.Value, "postpone"):
		return "", regent.Postpone(time.Hour)
	}
	return m.Value, nil
}

func (c *captureCase) apply(s captureStep) {
	switch {
	case s.Enqueue != "":
		job := must(c.enqueue(s))
		c.jobs = append(c.jobs, job)
		require.Equal(c, []bool{s.Duplicate, s.Canceling}, []bool{job.Duplicate(), job.Canceling()}, "%+v", s)
	case s.Sleep > 0:
		time.Sleep(time.Duration(s.Sleep * float64(time.Second)))
	case s.Cancel != nil:
		must(c.jobs[*s.Cancel].Cancel(c.Context()))
	case s.Run != nil:
		c.calls, c.during = []string{}, s.During
		c.captured.RunWith(c.T, regenttest.RunOptions{OnError: func(error) {}}, c.task)
		require.Equal(c, s.Run, c.calls)
	}
	for i, state := range s.States {
		require.Contains(c, []string{"any", string(must(c.jobs[i].Status(c.Context())).State)}, state, "job %d", i)
	}
	for i, output := range s.Outputs {
		require.Equal(c, &output, must(c.jobs[i].Status(c.Context())).Output, "job %d", i)
	}
}

func (c *captureCase) enqueue(s captureStep) (*regent.Job[string], error) {
	after := func(seconds int) time.Time {
		if seconds == 0 {
			return time.Time{}
		}
		return time.Now().Add(time.Duration(seconds) * time.Second)
	}
	o := regent.EnqueueOptions{ID: s.ID, Priority: s.Priority, At: after(s.Delay), ExpiresAt: after(s.ExpiresIn)}
	if s.Debounce != "" {
		return c.task.Debounce(c.Context(), c.client, s.Debounce, s.Enqueue, o)
	}
	return c.task.EnqueueWith(c.Context(), c.client, s.Enqueue, o)
}
