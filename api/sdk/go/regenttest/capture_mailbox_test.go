package regenttest_test

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
)

var withMailbox = regent.TaskOptions[int]{Steps: true, Mailbox: true}

func TestCaptureHasMailboxes(t *testing.T) {
	t.Parallel()
	var file struct {
		Cases []struct {
			Name    string
			Actions [][2]string
		}
	}
	require.NoError(t, json.Unmarshal(must(os.ReadFile("../../internal/integration/testdata/mailboxes.json")), &file))
	require.NotEmpty(t, file.Cases)
	for _, each := range file.Cases {
		t.Run(each.Name, func(t *testing.T) {
			c, jobs := regenttest.Capture(t)
			p := new(mailboxProgram)
			task := regent.NewTask("chat", withMailbox, p.run)
			job := must(task.Enqueue(t.Context(), c, 0))
			for i, action := range each.Actions {
				words, results := strings.Fields(action[0]), []string(nil)
				switch option := append(words, "", "")[1:]; words[0] {
				case "send":
					results = append(results, sendResult(job.Send(t.Context(), json.RawMessage(option[0]), regent.SendOptions{ID: option[1]})))
				case "redrive":
					must(job.Redrive(t.Context(), regent.JobRedriveOptions{FromStep: option[0]}))
				case "cancel":
					must(job.Cancel(t.Context()))
				case "unread":
					for _, value := range must(job.Unread(t.Context())) {
						results = append(results, string(value))
					}
				case "run":
					p.calls = words[1:]
					jobs.RunWith(t, regenttest.RunOptions{OnError: func(error) {}}, task)
					endings := map[string]string{string(rest.JobCompleted): "completed", string(rest.JobDeadLetter): "dead_letter"}
					results = append(p.received, cmp.Or(endings[string(must(job.Status(t.Context())).State)], "waiting"))
				}
				require.Equal(t, action[1], strings.Join(results, " "), "action %d: %s", i, action[0])
			}
		})
	}
}

func TestAValueOfAnotherTypeIsKept(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	task := regent.NewTask("chat", withMailbox, func(ctx context.Context, _ regent.Message[int]) error {
		_, _ = regent.CloseMailbox[int](ctx) // the job must not complete even so
		return nil
	})
	job := must(task.Enqueue(t.Context(), c, 0))
	must(job.Send(t.Context(), "text", regent.SendOptions{}))
	require.ErrorContains(t, errorOf(job.Send(t.Context(), 1, regent.SendOptions{ID: "a\n"})), "ID must")
	var failure error
	jobs.RunWith(t, regenttest.RunOptions{OnError: func(err error) { failure = err }}, task)
	require.ErrorContains(t, failure, "a value of CloseMailbox cannot be decoded")
	must(job.Redrive(t.Context(), regent.JobRedriveOptions{FromStep: "close_mailbox"}))
	require.Equal(t, []json.RawMessage{json.RawMessage(`"text"`)}, must(job.Unread(t.Context())))
}

func sendResult(isDuplicate bool, err error) string {
	if refusal, found := errors.AsType[*regent.Error](err); found {
		return fmt.Sprint(refusal.Status)
	} else if err != nil {
		return err.Error()
	}
	return map[bool]string{false: "sent", true: "duplicate"}[isDuplicate]
}

// mailboxProgram performs the calls of a run in mailboxes.json.
type mailboxProgram struct{ calls, received []string }

func (p *mailboxProgram) run(ctx context.Context, _ regent.Message[int]) (err error) {
	p.received = nil
	for _, call := range p.calls {
		var value any
		switch kind, name, _ := strings.Cut(call, ":"); kind {
		case "receive":
			value, err = regent.Receive[int](ctx, name, 0)
		case "poll":
			value, err = regent.Receive[int](ctx, name, -time.Second)
		case "close":
			var values []int
			values, err = regent.CloseMailbox[int](ctx)
			value = strings.ReplaceAll(fmt.Sprint(values), " ", ",")
		default:
			err = regent.ErrDead
		}
		if errors.Is(err, regent.ErrSignalTimeout) {
			value = "timeout"
		} else if err != nil {
			return err
		}
		p.received = append(p.received, fmt.Sprint(value))
	}
	return nil
}
