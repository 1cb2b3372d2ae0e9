package doctest

import (
	"flag"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/migrate"
)

var update = flag.Bool("update", false, "rewrite docs/reference/sql.md and sql/schema.sql")

// TestReference checks that the SQL reference matches the catalog.
func TestReference(t *testing.T) {
	page := fromCatalog(t, "reference.sql")
	require.NotContains(t, page, "## Other functions", "give them a subject in reference.sql")
	_, superseded, _ := strings.Cut(page, "## Superseded functions")
	for _, entry := range regexp.MustCompile(`### (\w+_v)(\d+)\n\n(.*)`).FindAllStringSubmatch(superseded, -1) {
		require.Regexp(t, `\b`+entry[1]+`[^`+entry[2]+`]`, entry[3], "the comment of %s%s must name its successor", entry[1], entry[2])
	}
	requireCurrent(t, "docs/reference/sql.md", page)
}

func TestReferenceOfTables(t *testing.T) {
	requireCurrent(t, "sql/schema.sql", fromCatalog(t, "schema.sql"))
}

// fromCatalog returns the text that the query in a file produces on a migrated database.
func fromCatalog(t *testing.T, file string) string {
	dsn := clitest.Shared(t).DSN(t)
	require.NoError(t, migrate.Roles(t.Context(), dsn, nil))
	conn, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	var text string
	require.NoError(t, conn.QueryRow(t.Context(), read(t, file)).Scan(&text))
	return text
}

func requireCurrent(t *testing.T, path, text string) {
	if *update {
		require.NoError(t, os.WriteFile(root+path, []byte(text), 0o644))
	}
	require.True(t, text == read(t, root+path), "%s is out of date: run make generate", path)
}
