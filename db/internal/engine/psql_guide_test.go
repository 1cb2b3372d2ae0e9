package engine

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
)

// TestPsqlGuide runs the statements of the guide in psql, and compares the results that it shows. White space and the
// lengths of rules do not count, and "..." matches any text.
//
//test:slow
func TestPsqlGuide(t *testing.T) {
	t.Parallel()
	bin, err := embedded.FindBinaries("")
	require.NoError(t, err)
	psql := filepath.Join(bin, "psql")
	if _, err := os.Stat(psql); err != nil {
		prerequisite.Missing(t, "this PostgreSQL comes without psql")
	}
	page, err := os.ReadFile("../../../docs/operate/psql.md")
	require.NoError(t, err)
	examples := regexp.MustCompile("(?s)```sql\n(.*?)```(?:\n\n```text\n(.*?)```)?").FindAllStringSubmatch(string(page), -1)
	require.NotEmpty(t, examples)

	const separator = "<next>"
	args := []string{"-Xq", "-v", "ON_ERROR_STOP=1", "-P", "footer=off", "-d", dbtest.New(t).DSN, "-f", "testdata/psql_guide.sql"}
	for _, example := range examples {
		args = append(args, "-c", `\echo `+separator, "-c", example[1])
	}
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), psql, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NoError(t, err, stderr.String())

	layout := regexp.MustCompile(`\s+|-[-+]+`)
	results := strings.Split(string(out), separator)[1:]
	require.Len(t, results, len(examples))
	for i, example := range examples {
		if want := layout.ReplaceAllString(example[2], ""); want != "" {
			pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(want), `\.\.\.`, ".*") + "$"
			require.Regexp(t, pattern, layout.ReplaceAllString(results[i], ""), example[1])
		}
	}
}
