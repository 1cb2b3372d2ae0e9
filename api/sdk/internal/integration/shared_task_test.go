package integration

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
)

// Each client writes the same payload in its own way: with another order of members, other escapes and another number.
const (
	welcomeInTypeScript = `
import { Regent } from './build/src/index.js';
const welcome = new Regent(process.env.REGENT_URL).task('welcome', { unique: true }, async () => {});
const job = await welcome.enqueue({ share: 1, language: '<é🙂>', user: 7 });
console.log(job.duplicate, job.reference);`

	welcomeInPython = `
import os
from regent import Regent
from regent.testing import drain
regent = Regent(os.environ["REGENT_URL"])

@regent.task("welcome", unique=True)
def welcome(language: str, user: int, *, share: float) -> str:
    regent.current_job().set_progress(50)
    return f"{user} {language} {share}"

job = welcome.enqueue("<é🙂>", 7, share=1.0)
print(job.duplicate, job.reference, drain(regent, welcome))`
)

func TestTheClientsShareATask(t *testing.T) {
	requireTools(t, &node, &python)
	t.Parallel()
	type arguments struct {
		User     int     `json:"user"`
		Language string  `json:"language"`
		Share    float64 `json:"share"`
	}
	url := serve(t)
	welcome := regent.NewTaskWithOutput[arguments, string]("welcome", regent.TaskOptions[arguments]{Unique: true}, nil)
	job := must(welcome.Enqueue(t.Context(), must(regent.New(url)), arguments{7, "<é🙂>", 1}))

	printed := node.run(t, url, "node", "--input-type=module", "--eval", welcomeInTypeScript)
	require.Equal(t, fmt.Sprintln("true", job.Reference()), printed)
	printed = python.run(t, url, pythonProgram, "-c", welcomeInPython)
	require.Equal(t, fmt.Sprintln("True", job.Reference(), 1), printed)
	require.Equal(t, "7 <é🙂> 1.0", must(job.Wait(t.Context())))
	require.Equal(t, "50", must(job.Status(t.Context())).Progress)
}
