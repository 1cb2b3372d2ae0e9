package regentotel_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"
)

// sharePythonTrace has Python push over HTTP and in a database transaction, and set a timer in that transaction.
func sharePythonTrace(f *fixture) {
	client, err := filepath.Abs("../../python")
	require.NoError(f, err)
	root := filepath.Join(client, "../../..")
	if out, err := exec.CommandContext(f.ctx, filepath.Join(root, ".tools/install/python")).CombinedOutput(); err != nil {
		f.Fatalf("installing the Python environment: %v\n%s", err, out)
	}
	python := filepath.Join(root, ".cache/python/bin/python")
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
