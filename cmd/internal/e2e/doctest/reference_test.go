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

var update = flag.Bool("update", false, "rewrite docs/reference/sql.md")

// TestReference checks that the SQL reference matches the catalog.
func TestReference(t *testing.T) {
	const path = root + "docs/reference/sql.md"
	dsn := clitest.Shared(t).DSN(t)
	require.NoError(t, migrate.Roles(t.Context(), dsn, nil))
	conn, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	var page string
	require.NoError(t, conn.QueryRow(t.Context(), read(t, "reference.sql")).Scan(&page))
	require.NotContains(t, page, "## Other functions", "give them a subject in reference.sql")
	_, superseded, _ := strings.Cut(page, "## Superseded functions")
	for _, entry := range regexp.MustCompile(`### (\w+_v)(\d+)\n\n(.*)`).FindAllStringSubmatch(superseded, -1) {
		require.Regexp(t, `\b`+entry[1]+`[^`+entry[2]+`]`, entry[3], "the comment of %s%s must name its successor", entry[1], entry[2])
	}
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(page), 0o644))
	}
	require.True(t, page == read(t, path), "docs/reference/sql.md is out of date: run make generate")
}
