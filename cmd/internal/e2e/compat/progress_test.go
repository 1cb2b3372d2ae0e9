package compat

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"
)

// interruptFilePush leaves a progress file: the push stops at the invalid third line.
func (in *installation) interruptFilePush(r *tree) {
	// Without deduplication, only the progress file prevents a second copy of the first lines.
	in.exec(`SELECT queen.configure_queue_v1('file', '{"dedupWindowSeconds": 0}')`)
	require.NoError(in.t, os.WriteFile(filepath.Join(in.dir, "input.ndjson"), []byte("1\n2\nbad\n4\n"), 0o600))
	out, err := in.command(r, "push", "file", "input.ndjson", "--batch", "1").CombinedOutput()
	require.Error(in.t, err)
	require.FileExists(in.t, filepath.Join(in.dir, "input.ndjson.regent-progress"), "%s", out)
}

func (in *installation) resumeFilePush(r *tree) {
	in.run(r, "", "push", "file", "input.ndjson", "--skip-bad", "--yes")
	require.Equal(in.t, []string{"1", "2", "4"}, in.pop("file"))
}

// csvRows has line breaks in its fields, which release 2 reads differently.
const csvRows = "item\r\n\"a\r\nb\\r\nc\"\r\n\r\nx\r\r\n27\" monitor\r\n\"d\r\ne\"\r\n"

// interruptCSVPush stops at the third row. Release 2 rejects its inch mark. For later releases the row has a surplus
// field, and the push has a header, which the progress file also records.
func (in *installation) interruptCSVPush(released *tree) {
	in.exec(`SELECT queen.configure_queue_v1('csv', '{"dedupWindowSeconds": 0}')`)
	rows := csvRows
	if released.release >= 3 {
		rows = strings.Replace(rows, "monitor", "monitor,surplus", 1)
	}
	out, err := in.command(released, in.prepareCSVPush(released, rows)...).CombinedOutput()
	require.Error(in.t, err)
	require.FileExists(in.t, filepath.Join(in.dir, "input.csv.regent-progress"), "%s", out)
}

func (in *installation) resumeCSVPush(released *tree) {
	in.run(current, "", in.prepareCSVPush(released, csvRows)...)
	want := []string{`{"item":"a\nb\\r\nc"}`, `{"item":"x\r"}`, `{"item":"27\" monitor"}`, `{"item":"d\r\ne"}`}
	if released.release >= 3 {
		want[0], want[1] = `{"item":"a\r\nb\\r\nc"}`, `{"item":"x"}`
		for i := range want {
			want[i] += ` {"from":"csv"}`
		}
	}
	require.Equal(in.t, want, in.pop("csv"))
}

// prepareCSVPush writes the input, and returns the arguments of the push that the release begins.
func (in *installation) prepareCSVPush(released *tree, rows string) []string {
	require.NoError(in.t, os.WriteFile(filepath.Join(in.dir, "input.csv"), []byte(rows), 0o600))
	args := []string{"push", "csv", "input.csv"}
	if released.release >= 3 {
		args = append(args, "--header", "from=csv")
	}
	return args
}
