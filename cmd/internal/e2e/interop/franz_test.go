package interop

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest"
)

const franzPackage = "github.com/twmb/franz-go/pkg/kgo"

// franzExcluded has the tests that need something that Regent does not support. Others skip themselves.
var franzExcluded = map[string]string{
	"TestConsumeRegex":                   "needs __consumer_offsets",
	"Test848RegexBrokerResolves":         "needs __consumer_offsets",
	"TestPooling":                        "needs compressed fetches",
	"TestConsumeMaxDecompressBatchBytes": "needs compressed fetches",
	"TestSCRAMAuth":                      "needs SCRAM",
	"TestSCRAMAuthBadCredentials":        "needs SCRAM",
	"TestOAuthAuth":                      "needs a broker that accepts unsigned tokens",
}

var (
	// franzSkips matches the reasons for which a test may skip itself. Like Apache Kafka, Regent advertises Produce 2.
	franzSkips = regexp.MustCompile(`broker (does not support share groups|still takes produce v2).*`)
	// franzOffsets matches the only complaint that TestTxnEtl may have, because Produce reports no offset in a transaction.
	// Its subtests, which check that each record is transformed exactly once, must pass.
	franzOffsets = regexp.MustCompile(` *txn_test.go:\d+: partition \d+ produced offsets out of order, got -1 != exp 0\n`)
	// franzLogLine matches what a test reports with t.Error or t.Log.
	franzLogLine = regexp.MustCompile(`(?m)^\s+\w+_test\.go:\d+: .*`)
)

// franzTests returns the tests of franz-go that need a broker, and the directory of their package.
func franzTests(t *testing.T) (names []string, dir string) {
	out, err := exec.Command("go", "list", "-f", "{{.Dir}}", franzPackage).Output()
	require.NoError(t, err)
	dir = strings.TrimSpace(string(out))
	files, err := filepath.Glob(dir + "/*_test.go")
	require.NoError(t, err)
	test, needsBroker := regexp.MustCompile(`(?ms)^func (Test\w+)\(.*?^}`), regexp.MustCompile(`\b(newTestClient|adm|tmp\w+)\(|\b(scram|oauth)Seeds\b`)
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, match := range test.FindAllSubmatch(source, -1) {
			if needsBroker.Match(match[0]) {
				names = append(names, string(match[1]))
			}
		}
	}
	require.Subset(t, names, []string{"TestGroupETL", "TestTxnEtl"})
	return names, dir
}

// testFranz runs franz-go's own integration tests from the module cache.
func testFranz(t *testing.T, r *installation) {
	all, dir := franzTests(t)
	var names []string
	for _, name := range all {
		if reason, excluded := franzExcluded[name]; excluded {
			t.Logf("excluded %s: %s", name, reason)
		} else {
			names = append(names, name)
		}
	}
	require.Len(t, names, len(all)-len(franzExcluded), "every excluded test exists")
	program := filepath.Join(t.TempDir(), "kgo.test")
	out, err := exec.Command("go", "test", "-vet=off", "-c", "-o", program, franzPackage).CombinedOutput()
	require.NoError(t, err, "%s", out)

	const timeout = 12 * patience // by default, several tests send 500,000 records each
	cmd := exec.Command(program, "-test.v=test2json", "-test.parallel=8", "-test.timeout="+timeout.String(), "-test.run=^("+strings.Join(names, "|")+")$")
	cmd.Dir, cmd.Env = dir, append(clitest.Program(t).Env, "KGO_SEEDS="+r.open, "KGO_LOG_LEVEL=none")
	if !dbtest.IsExploring() {
		cmd.Env = append(cmd.Env, "KGO_TEST_RECORDS=20000")
	}
	raw, _ := cmd.CombinedOutput() // the results decide, because TestTxnEtl fails
	convert := exec.Command("go", "tool", "test2json")
	convert.Stdin = strings.NewReader(string(raw))
	events, err := convert.Output()
	require.NoError(t, err)

	logs, results, counts := map[string]string{}, map[string]string{}, map[string]int{}
	for line := range strings.Lines(string(events)) {
		var e struct{ Action, Test, Output string }
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		switch {
		case e.Test == "":
		case e.Action == "output":
			if !franzOffsets.MatchString(e.Output) {
				logs[e.Test] += e.Output
			}
		case e.Action == "run" || e.Action == "pass" || e.Action == "fail" || e.Action == "skip":
			results[e.Test] = e.Action
		}
	}
	for _, name := range names {
		assert.Contains(t, results, name, "%s", tail(string(raw)))
	}
	for name, result := range results {
		switch counts[result]++; {
		case result == "skip" && franzSkips.MatchString(logs[name]):
			t.Logf("skipped %s: %s", name, franzSkips.FindString(logs[name]))
		case result == "fail" && name == "TestTxnEtl":
			for _, line := range franzLogLine.FindAllString(logs[name], -1) {
				assert.Regexp(t, "(?i)deleting topic", line, name)
			}
		case result != "pass":
			t.Errorf("%s: %s\n%s", name, result, tail(logs[name]))
		}
	}
	t.Logf("with subtests, %d passed, %d failed, %d skipped themselves and %d were excluded", counts["pass"], counts["fail"], counts["skip"], len(franzExcluded))
}
