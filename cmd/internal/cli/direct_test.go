package cli

import (
	"context"
	"io"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func directSession(t *testing.T) (session, *pgx.Conn) {
	dsn := clitest.Shared(t).DSN(t)
	conn, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return session{t, []string{"--dsn", dsn}, t.Name()}, conn
}

// Not parallel, because other tests run servers in this process.
func TestDSNStartsNoPartOfAServer(t *testing.T) {
	c, err := client.OpenSQL(t.Context(), clitest.Shared(t).DSN(t), client.Retrier{})
	require.NoError(t, err)
	defer c.Close()
	_, err = c.Configure(t.Context(), client.ConfigureRequest{Queue: t.Name()})
	require.NoError(t, err)
	require.NoError(t, c.DeleteQueue(t.Context(), t.Name()))
	stacks := make([]byte, 8<<20)
	require.NotRegexp(t, `regent/(api|workers)`, string(stacks[:runtime.Stack(stacks, true)]))
}

func TestDSNAcceptsNamesThatAPathCannotHold(t *testing.T) {
	t.Parallel()
	s, _ := directSession(t)
	s.pipe(0, "1\n", "push Q")
	for _, name := range []string{".", "..", "/", "a/../b", "%2E", "lagging"} {
		s.run(0, "pop Q --from all --group", name)
		require.Contains(t, s.run(0, "group show -o json", name), s.name)
		s.run(0, "group delete --yes", name, s.name)
		s.run(0, "timer schedule Q 1 --in 1h --key", name)
		require.Contains(t, s.run(0, "timer show -o ndjson Q", name), `"timerKey":"`+name+`"`)
	}
}

func TestDSNShowsEnvelopesAsStored(t *testing.T) {
	t.Parallel()
	s, conn := directSession(t)
	const envelope = `{"encrypted":"a","iv":"b","authTag":"c","kid":"d"}`
	parent, _, lease := s.startWithSteps()
	s.post("resources/queues/" + s.name + "-pack/definition")
	s.post("journal/spawn", lease, object{"name": "pack", "queue": s.name + "-pack", "position": 0, "last": true, "jobs": []object{{"payload": 1}}})
	s.run(0, "queue configure Q-pack --encryption-enabled")
	var child string
	require.NoError(t, conn.QueryRow(t.Context(), `
		SELECT queen.reference_v1($1, partition, transaction_id) FROM queen.pop_v1($1, 1) p,
			LATERAL (SELECT queen.set_output_v1(partition_id, "offset", lease_id, $2) OFFSET 0) o,
			LATERAL (SELECT o, a FROM queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id) a OFFSET 0) a`, s.name+"-pack", envelope).Scan(&child))
	require.Contains(t, s.run(0, "job status -o ndjson", child), `"authTag"`)
	require.Eventually(t, func() bool {
		return strings.Contains(s.run(0, "job children -o ndjson", parent, "pack"), `"authTag"`)
	}, time.Minute, 200*time.Millisecond)
}

func TestDSNCommandCanBeInterruptedWhileItWaitsForALock(t *testing.T) {
	t.Parallel()
	s, conn := directSession(t)
	s.run(0, "queue configure Q")
	execAll(t, conn, `BEGIN`, `SELECT FROM queen.queues WHERE name = '`+s.name+`' FOR UPDATE`)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	exited, errOut := make(chan int), &clitest.SyncBuffer{}
	go func() {
		exited <- Run(ctx, clitest.With(s.backend, "queue", "pause", s.name), strings.NewReader(""), io.Discard, errOut)
	}()
	for waits := false; !waits; time.Sleep(10 * time.Millisecond) {
		const query = `SELECT EXISTS (SELECT FROM pg_locks WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid)))`
		require.NoError(t, conn.QueryRow(t.Context(), query).Scan(&waits))
		require.Empty(t, errOut.String())
	}
	interrupt()
	require.NotZero(t, <-exited)
	require.NotContains(t, errOut.String(), "55P03", "it has waited for the lock timeout")
}

func TestDSNReportsTheErrorsOfTheDatabase(t *testing.T) {
	t.Parallel()
	empty, _ := ownDatabase(t, "direct_empty")
	require.Contains(t, runner(t, []string{"--dsn", empty})(term.ExitUser, "", "queue", "list").Err, client.NotInstalledMessage)
	closed := runner(t, []string{"--dsn", "postgres://" + clitest.ClosedAddr, "--retry-for", "0s"})
	require.Contains(t, closed(term.ExitServer, "", "queue", "list").Err, "cannot connect to")
}
