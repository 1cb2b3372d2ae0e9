package target

import (
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestDatabaseURL(t *testing.T) {
	for name, tc := range map[string]struct {
		flag string
		env  map[string]string
		want string
	}{
		"defaults":             {"", nil, "postgres://postgres:postgres@localhost:5432/postgres?sslmode=disable"},
		"flag first":           {"postgres://flag", map[string]string{"DATABASE_URL": "postgres://env"}, "postgres://flag"},
		"url beats parts":      {"", map[string]string{"DATABASE_URL": "postgres://env", "PG_HOST": "other"}, "postgres://env"},
		"parts":                {"", map[string]string{"PG_HOST": "db", "PG_PORT": "6000", "PG_USER": "me", "PG_PASSWORD": "p@s/s", "PG_DB": "x"}, "postgres://me:p%40s%2Fs@db:6000/x?sslmode=disable"},
		"database first":       {"", map[string]string{"PG_DATABASE": "a", "PG_DB": "b"}, "postgres://postgres:postgres@localhost:5432/a?sslmode=disable"},
		"empty database":       {"", map[string]string{"PG_DATABASE": "", "PG_DB": "b"}, "postgres://postgres:postgres@localhost:5432/b?sslmode=disable"},
		"a Kubernetes service": {"", map[string]string{"PG_HOST": "pg", "PG_PORT": "tcp://[fd00::1]:5432"}, "postgres://postgres:postgres@pg:5432/postgres?sslmode=disable"},
		"an ORM's URL":         {"postgresql+asyncpg://app@db/shop?ssl=require", nil, "postgresql://app@db/shop?sslmode=require"},
		"spaces at the port":   {"", map[string]string{"PG_PORT": " 6000 "}, "postgres://postgres:postgres@localhost:6000/postgres?sslmode=disable"},
		"ipv6":                 {"", map[string]string{"PG_HOST": "::1"}, "postgres://postgres:postgres@[::1]:5432/postgres?sslmode=disable"},
		"tls":                  {"", map[string]string{"PG_USE_SSL": " Yes "}, "postgres://postgres:postgres@localhost:5432/postgres?sslmode=verify-full"},
		"tls without checks":   {"", map[string]string{"PG_USE_SSL": "1", "PG_SSL_REJECT_UNAUTHORIZED": "off"}, "postgres://postgres:postgres@localhost:5432/postgres?sslmode=require"},
		"socket":               {"", map[string]string{"PG_HOST": "/run/pg"}, "postgres://postgres:postgres@/postgres?host=%2Frun%2Fpg&port=5432&sslmode=disable"},
	} {
		t.Run(name, func(t *testing.T) {
			clitest.ClearDatabaseEnv(t)
			for k, v := range tc.env {
				t.Setenv(k, v)
			}
			got, err := DatabaseURL(&cobra.Command{}, tc.flag)
			require.NoError(t, err)
			require.Equal(t, tc.want, got)
			_, err = pgx.ParseConfig(got)
			require.NoError(t, err)
		})
	}
}

func TestDatabaseURLRejectsUnknownSwitch(t *testing.T) {
	clitest.ClearDatabaseEnv(t)
	t.Setenv("PG_USE_SSL", "maybe")
	_, err := DatabaseURL(&cobra.Command{}, "")
	require.ErrorContains(t, err, "PG_USE_SSL")
	require.Equal(t, term.ExitUser, term.ExitCode(err))
}
