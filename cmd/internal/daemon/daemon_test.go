//test:slow
package daemon

import (
	"errors"
	"fmt"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"
)

func TestShortCauseLeavesOutTheLog(t *testing.T) {
	t.Parallel()
	killed := errors.New("signal: killed")
	require.Equal(t, killed, shortCause(fmt.Errorf("postgres ended: %w; its log says:\n%s", killed, "much")))
	require.Equal(t, killed, shortCause(killed))
}

func TestPoolerErrorNamesTheSetting(t *testing.T) {
	t.Parallel()
	refused := &pgconn.PgError{Severity: "FATAL", Code: "08P01", Message: "unsupported startup parameter: lock_timeout"}
	err := MigrationError(fmt.Errorf("connect: %w", refused))
	require.ErrorIs(t, err, refused)
	require.ErrorContains(t, err, "session mode, set REGENT_EXEC_MODE=cache_describe")
	refused.Message = "unsupported startup parameter: options"
	require.ErrorContains(t, MigrationError(refused), "ALTER ROLE")
	require.NotContains(t, MigrationError(&pgconn.PgError{Code: "08P01", Message: "no such user"}).Error(), "REGENT")
}

func TestShellWord(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{"/a/b.c": "/a/b.c", "/a b": "'/a b'", "it's": `'it'\''s'`, "$x": "'$x'", "": "''"} {
		require.Equal(t, want, shellQuote(text))
	}
}
