package integration

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestGuidesShowEveryOption checks that each option of a task and each outcome of a handler is in an example of the guides
// on jobs, in the code that readers see and that TestManual runs.
func TestGuidesShowEveryOption(t *testing.T) {
	shown := map[string]string{}
	for _, e := range manualExamples(t, "docs/jobs/") {
		shown[e.language] += e.code(false)
	}
	for _, client := range []struct {
		language, file      string
		declaration, option string // patterns for the type of the options, and for each name in it
		assignment          string
		outcomes            []string
	}{
		{
			"python", "python/regent/_tasks/_options.py", `(?s)class TaskOptions\(.*?\n\n\n`, `(?m)^    (\w+): `, "=",
			[]string{"raise DeadLetter(", "raise RetryAfter(", "raise Postpone(", "raise RuntimeError(", "raise JobCanceled", "    return "},
		},
		{
			"ts", "ts/src/tasks/options.ts", `(?s)interface TaskOptions<.*?\n}`, `(?m)(?:^  |[,|] ')(\w+)(?:\?:|'[ >])`, ":",
			[]string{"throw new DeadLetter(", "throw new RetryAfter(", "throw new Postpone(", "throw new Error(", "throwIfAborted()", "  return "},
		},
		{
			"go", "go/task_options.go", `(?s)type TaskOptions\[.*?\n}`, `(?m)^\t([A-Z]\w*) `, ":",
			[]string{"regent.ErrDead", "return regent.RetryAfter(", "return regent.Postpone(", "return fmt.Errorf(", "ctx.Err()", "NewTaskWithOutput("},
		},
	} {
		declaration := regexp.MustCompile(client.declaration).Find(must(os.ReadFile(client.file)))
		options := regexp.MustCompile(client.option).FindAllSubmatch(declaration, -1)
		require.GreaterOrEqual(t, len(options), 20, "the options in %s", client.file)
		for _, option := range options {
			used := regexp.MustCompile(`\b` + string(option[1]) + client.assignment).MatchString(shown[client.language])
			assert.True(t, used, "no %s example in docs/jobs has the option %s", client.language, option[1])
		}
		for _, outcome := range client.outcomes {
			assert.True(t, strings.Contains(shown[client.language], outcome), "no %s example in docs/jobs has %q", client.language, outcome)
		}
	}
}
