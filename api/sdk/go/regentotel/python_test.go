package regentotel_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
)

// sharePythonTrace has Python push over HTTP and in a database transaction, and set a timer in that transaction.
func sharePythonTrace(f *fixture) {
	client, err := filepath.Abs("../../python")
	require.NoError(f, err)
	environment := filepath.Join(client, "../../../.cache/python") // the one that the Python client's own tests use
	python := filepath.Join(environment, "bin/python")
	for _, step := range [][]string{
		{"python3", "-m", "venv", environment},
		{python, "-m", "pip", "install", "--quiet", "-r", filepath.Join(client, "test/requirements.txt")},
	} {
		if out, err := exec.CommandContext(f.ctx, step[0], step[1:]...).CombinedOutput(); err != nil {
			prerequisite.Missing(f.T, "%v: %v\n%s", step, err, out)
		}
	}
	producer := exec.CommandContext(f.ctx, python, filepath.Join(client, "test/traced_producer.py"), f.URL, f.DSN, f.queue)
	producer.Env, producer.Stderr = append(os.Environ(), "PYTHONPATH="+client), f.Output()
	out, err := producer.Output()
	require.NoError(f, err)

	f.drain(3)
	var parents []string
	for _, span := range f.ended("process") {
		parents = append(parents, span.SpanContext().TraceID().String()+"-"+span.Parent().SpanID().String())
	}
	require.ElementsMatch(f, strings.Fields(string(out)), parents)
}
