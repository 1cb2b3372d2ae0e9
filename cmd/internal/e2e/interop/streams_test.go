package interop

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var refusedProtocol = regexp.MustCompile(`UnsupportedVersionException: .*STREAMS`)

// testStreams kills Kafka Streams inside a transaction, and later stops it in an orderly way. Each word must be counted
// from 1 without a gap or a repetition.
func testStreams(t *testing.T, r *installation) {
	r.createTopic(t, "lines", 2)
	r.createTopic(t, "counts", 1)
	command, dir := compile(t, "WordCount"), t.TempDir()
	launch := func(hangAt string) *process {
		// RocksDB unpacks its library into this directory, and a killed process leaves it there.
		return start(t, []string{"ROCKSDB_SHAREDLIB_DIR=" + dir}, slices.Concat(command, []string{r.open, dir, hangAt})...)
	}
	want, total := map[string][]string{}, 0
	write := func() {
		for partition := range int32(2) {
			var lines []string
			for i := range 100 {
				lines = append(lines, fmt.Sprintf("all a%d b%d", i%7, i%13))
				for word := range strings.FieldsSeq(lines[i]) {
					want[word], total = append(want[word], fmt.Sprint(len(want[word])+1)), total+1
				}
			}
			r.write(t, "lines", partition, lines...)
		}
	}
	check := func(app *process) {
		t.Helper()
		app.await("the counts", func() bool { return len(r.records(t, "counts", 0)) >= total })
		got := map[string][]string{}
		for _, record := range r.records(t, "counts", 0) {
			got[string(record.Key)] = append(got[string(record.Key)], string(record.Value))
		}
		require.Equal(t, want, got)
	}

	refused := start(t, []string{"ROCKSDB_SHAREDLIB_DIR=" + dir, "GROUP_PROTOCOL=streams"}, slices.Concat(command, []string{r.open, t.TempDir(), ""})...)
	await(t, "an error that names the protocol", func() bool { return refusedProtocol.MatchString(refused.errOut.String()) })
	refused.kill()

	app := launch("all=350")
	write()
	check(app)
	write()
	app.await("a transaction with changes of the state", func() bool {
		return strings.Contains(app.out.String(), "hanging") &&
			r.exec(t, "SELECT FROM queen.kafka_staged_batches WHERE topic LIKE 'words-%-changelog'") > 0
	})
	app.kill()

	app = launch("")
	write()
	check(app)
	require.Equal(t, "closed", app.ask("close"))
	app.kill()

	app = launch("")
	write()
	check(app)
	require.Equal(t, "closed", app.ask("close"))
	check(app)
	for _, offset := range r.committed(t, "words", "lines") {
		require.EqualValues(t, 400, offset.At)
	}
}
