package cli

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestKeyCommands(t *testing.T) {
	t.Parallel()
	dsn := clitest.Shared(t).DSN(t)
	key := func(args ...string) clitest.Result {
		return clitest.Call(t, "", append(append([]string{"key"}, args...), "--dsn", dsn)...)
	}
	made := key("create", "shop", "--role", "write-only")
	require.Equal(t, 0, made.Code, made.Err)
	var k apiKey
	require.NoError(t, json.Unmarshal([]byte(made.Out), &k))
	require.Regexp(t, `^rgk_[A-Za-z0-9_-]{43}$`, k.Key)
	require.Equal(t, "write-only", k.Role)
	require.Equal(t, "00000000-0000-0000-0000-000000000001", k.Tenant.String())

	retry := key("create", "shop", "--role", "admin")
	require.Equal(t, term.ExitUser, retry.Code)
	require.Contains(t, retry.Err, "a key of this name is in use already")
	require.Equal(t, term.ExitUser, key("create", "x", "--role", "root").Code)
	require.Equal(t, term.ExitUser, key("create", "x").Code)
	require.Equal(t, term.ExitUser, key("create", "x", "--role", "admin", "--tenant", "shop").Code)

	other := key("create", "shop", "--role", "admin", "--tenant", "b0000000-0000-4000-8000-000000000001", "-o", "table")
	require.Equal(t, 0, other.Code, other.Err)
	require.Contains(t, other.Out, "rgk_")

	listed := key("list")
	require.Contains(t, listed.Out, k.ID.String())
	require.NotContains(t, listed.Out, "rgk_", "shown once")
	require.NotContains(t, listed.Out, "b0000000", "of one tenant")

	require.Contains(t, key("revoke", "shop").Err, `this would revoke key "shop"; use --yes to confirm`)
	require.Contains(t, key("revoke", "shop", "--dry-run", "--yes").Out, k.ID.String())
	require.Contains(t, key("list").Out, `"revokedAt": null`)
	gone := key("revoke", k.ID.String(), "--yes")
	require.Equal(t, 0, gone.Code, gone.Err)
	require.NotContains(t, gone.Out, `"revokedAt": null`)
	require.Equal(t, term.ExitUser, key("revoke", "shop", "--yes").Code)
	require.Equal(t, term.ExitUser, key("revoke", "shop").Code)
	require.Equal(t, term.ExitUser, key("revoke", "shop", "--dry-run").Code)
}

// A non-loopback address requires authentication.
func TestServerRequiresKeys(t *testing.T) {
	t.Parallel()
	dsn := clitest.Shared(t).DSN(t)
	for _, bind := range []string{"0.0.0.0", "", "::"} {
		cmd := clitest.Program(t, "serve", "--port", "0", "--bind", bind, "--dsn", dsn)
		out, err := cmd.CombinedOutput()
		require.Error(t, err)
		require.Equal(t, term.ExitUser, cmd.ProcessState.ExitCode())
		require.Contains(t, string(out), "lets everybody in")
		require.Contains(t, string(out), "--insecure")
	}
	cmd := clitest.Program(t, "dev", "--port", "0", "--bind", "0.0.0.0", "--data-dir", t.TempDir())
	out, err := cmd.CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "lets everybody in")

	cmd = clitest.Program(t, "serve", "--port", "0", "--dsn", dsn)
	cmd.Env = append(cmd.Env, "REGENT_API_KEYS=true", "QUEEN_BIND_ADDR=0.0.0.0")
	s := clitest.LaunchCmd(t, cmd)
	t.Cleanup(func() { s.Signal(t, os.Interrupt) })
	url := s.URL
	var k apiKey
	made := clitest.Call(t, "", "key", "create", "server-test", "--role", "read-write", "--dsn", dsn)
	require.NoError(t, json.Unmarshal([]byte(made.Out), &k))
	require.Equal(t, 0, clitest.Call(t, "1\n", "push", "of-a-key", "--url", url, "--token", k.Key).Code)
	denied := clitest.Call(t, "1\n", "push", "of-a-key", "--url", url)
	require.Equal(t, term.ExitAuth, denied.Code)
	require.Contains(t, denied.Err, "Authentication required")
	require.Equal(t, term.ExitAuth, clitest.Call(t, "", "queue", "delete", "of-a-key", "--yes", "--url", url, "--token", k.Key).Code, "not an admin's key")
}
