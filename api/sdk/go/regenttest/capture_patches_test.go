package regenttest_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
)

func TestCaptureAnswersPatches(t *testing.T) {
	t.Parallel()
	var file struct {
		Cases []struct {
			Name, Answers string
			Versions      []string
		}
	}
	require.NoError(t, json.Unmarshal(must(os.ReadFile("../../internal/integration/testdata/patches.json")), &file))
	require.NotEmpty(t, file.Cases)
	for _, each := range file.Cases {
		t.Run(each.Name, func(t *testing.T) {
			c, jobs := regenttest.Capture(t)
			var program patchedProgram
			task := regent.NewTask("versions", withSteps, func(ctx context.Context, _ regent.Message[int]) error { return program.run(ctx) })
			job := must(task.Enqueue(t.Context(), c, 0))
			for i, version := range each.Versions {
				from, calls, _ := strings.Cut(version, ">")
				if program = (patchedProgram{calls: strings.Fields(calls)}); i > 0 {
					must(job.Redrive(t.Context(), regent.JobRedriveOptions{FromStep: from}))
				}
				jobs.RunWith(t, regenttest.RunOptions{OnError: func(error) {}}, task)
			}
			require.Equal(t, each.Answers, strings.Join(program.answers, " "))
		})
	}
}

func TestPatchedIsTrueInADirectCall(t *testing.T) {
	t.Parallel()
	task := regent.NewTaskWithOutput("direct", regent.TaskOptions[string]{Steps: true}, func(ctx context.Context, m regent.Message[string]) (bool, error) {
		return regent.Patched(ctx, m.Value)
	})
	require.True(t, must(task.Call(t.Context(), "a")))
	require.ErrorContains(t, errorOf(task.Call(t.Context(), "")), "name must have")
}

var patchedChild = regent.NewTask("child", regent.TaskOptions[int]{}, func(context.Context, regent.Message[int]) error { return nil })

// patchedProgram is a version in patches.json.
type patchedProgram struct{ calls, answers []string }

func (p *patchedProgram) run(ctx context.Context) error {
	step := func(name string) error {
		return errorOf(regent.Step(ctx, name, func(context.Context) (any, error) { return nil, nil }))
	}
	for _, call := range p.calls {
		var err error
		switch kind, name, _ := strings.Cut(call, ":"); kind {
		case "step":
			err = step(name)
		case "spawn":
			_, err = patchedChild.SpawnFrom(ctx, name, func(func(int, regent.EnqueueOptions) error) error { return step("in-" + name) })
		default:
			var isNew bool
			isNew, err = regent.Patched(ctx, name)
			p.answers = append(p.answers, fmt.Sprint(name, "=", isNew))
		}
		if err != nil {
			return err
		}
	}
	return regent.ErrDead
}
