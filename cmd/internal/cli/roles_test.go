package cli

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/dbtest"
)

// roleData has an object for each command. In it and in commandRoles, Q stands for a name that differs for each role.
var roleData = []string{
	`SELECT queen.push_v2('Q', '{"a":  1}', id, id) FROM unnest('{waiting,blocking,replay,retry,delete,redrive,purge}'::text[]) id`,
	`SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, 'Q', 'dlq', 'declined')
		FROM unnest('{replay,retry,delete,redrive,purge}'::text[]) p, queen.pop_v1('Q', 1, 'Q', p_partition => p, p_subscription_mode => 'all')`,
	`SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, 'Q', 'failed') FROM queen.pop_v1('Q', 1, 'Q', p_partition => 'blocking')`,
	`SELECT queen.configure_queue_v1('Q-spare', '{}', p_tenant_id => NULL)`,
	`SELECT queen.schedule_v2('Q', '1', now() + '1 day', 'reminder')`,
	`SELECT queen.set_schedule_v1('Q', 'leap', '0 0 29 2 *', '1')`,
	`SELECT queen.kv_put_v1('ns', 'Q', '1')`,
	`SELECT queen.put_stream_state_v1(s.query_id, p.partition_id, 'k', '1')
		FROM queen.register_stream_query_v1('Q', 'Q', '1') s, queen.list_partition_status_v1('Q') p WHERE p.partition = 'waiting'`,
	`SELECT queen.log_report_worker_v1(gen_random_uuid(), 'Q', '[{"queue": "Q-task", "definition": {}}]', '[]', true, NULL)`,
	`SELECT queen.define_job_queue_v1('Q-task', d) FROM unnest(ARRAY['{}', '{"retryLimit": 9}']::jsonb[]) d`,
	`SELECT queen.enqueue_v2('Q-task', '1', jsonb_build_object('transactionId', 'Q-' || id, 'partition', id))
		FROM unnest('{pending,retrying,dead,dead2,done,parent}'::text[]) id`,
	`SELECT queen.nack_v1(partition_id, ARRAY[transaction_id], lease_id, p_retry_after_ms => 3600000)
		FROM queen.pop_v1('Q-task', 1, p_partition => 'retrying')`,
	`SELECT queen.ack_v1(partition_id, ARRAY[transaction_id], lease_id, NULL, status)
		FROM (VALUES ('dead', 'dlq'), ('dead2', 'dlq'), ('done', 'completed')) v (p, status), queen.pop_v1('Q-task', 1, p_partition => p)`,
	`SELECT queen.log_spawn_jobs_v1(partition_id, "offset", lease_id, 'pack', 0, true, 'Q-task', ARRAY['1'], '[{}]', ARRAY['1'])
		FROM queen.pop_v1('Q-task', 1, p_partition => 'parent', p_lease_seconds => 3600)`,
	`SELECT queen.define_job_queue_v1('Q-chat', '{"jobs": {"mailbox": true}}')`,
	`SELECT queen.enqueue_v2('Q-chat', '1', '{"transactionId": "Q-chat", "partition": "chat"}')`,
}

// commandRoles lists the commands with those of the roles queen_reader and queen_writer that may run them. queen_admin
// and queen_server may run all.
var commandRoles = []struct{ roles, command string }{
	{"r", "queue list"},
	{"rw", "queue show Q"},
	{"", "queue export Q"},
	{"r", "queue retention-preview Q"},
	{"r", "group list"},
	{"r", "group show Q"},
	{"rw", "group limit Q Q"},
	{"r", "message list Q"},
	{"r", "message list Q --export"},
	{"r", "message show <waiting> waiting"},
	{"r", "dlq list Q"},
	{"r", "dlq list Q --export"},
	{"r", "dlq summary Q"},
	{"r", "dlq delete Q --dry-run"},
	{"", "dlq redrive Q --dry-run"},
	{"rw", "timer list Q"},
	{"rw", "timer show Q reminder"},
	{"rw", "schedule list"},
	{"rw", "schedule show Q leap"},
	{"rw", "schedule preview @yearly"},
	{"rw", "kv get ns Q"},
	{"rw", "kv list ns --prefix Q"},
	{"rw", "kv namespaces"},
	{"rw", "stream partitions Q"},
	{"r", "sink status"},
	{"r", "top --once"},
	{"rw", "tail Q"},
	{"r", "task list"},
	{"r", "task errors Q-task"},
	{"r", "task history Q-task"},
	{"r", "task limit Q-task"},
	{"r", "worker list"},
	{"r", "worker show Q"},
	{"r", "worker definitions Q-task"},
	{"r", "job list --queue Q-task"},
	{"r", "job list --queue Q-task --export"},
	{"r", "job status Q-pending"},
	{"rw", "job status --queue Q-task --partition retrying --id Q-retrying"},
	{"rw", "job journal --queue Q-task --partition parent --id Q-parent"},
	{"rw", "job emitted --queue Q-task --partition parent --id Q-parent"},
	{"rw", "job children --queue Q-task --partition parent --id Q-parent pack"},

	{"w", "job signal --queue Q-task --partition parent --id Q-parent approved 1"},
	{"w", "job send --queue Q-chat --partition chat --id Q-chat 1"},
	{"w", "job enqueue Q-task 1"},
	{"w", "job retry --queue Q-task --partition retrying --id Q-retrying"},
	{"w", "job cancel --queue Q-task --partition pending --id Q-pending"},
	{"w", "job cancel --queue Q-task --partition pending --id Q-pending --force"},
	{"w", "job rerun --queue Q-task --yes"},
	{"w", "job cancel --queue Q-task --state pending --yes"},
	{"", "job redrive --queue Q-task --partition dead --id Q-dead"},
	{"", "job redrive --queue Q-task --yes"},
	{"", "task limit Q-task --max-concurrency 3"},
	{"", "worker retire Q-task 2"},
	{"", "task adopt Q-spare --yes"},
	{"", "task detach Q-spare --yes"},
	{"w", "kv put ns Q 2"},
	{"w", "kv incr ns Q"},
	{"w", "kv delete ns Q --yes"},
	{"w", "timer schedule Q 1 --in 1h"},
	{"w", "timer cancel Q reminder --yes"},
	{"w", "schedule set Q yearly @yearly 1"},
	{"w", "schedule pause Q leap"},
	{"w", "schedule resume Q leap"},
	{"", "message retry <retry> retry"},
	{"", "message delete <delete> delete --yes"},
	{"", "dlq replay <letter>"},
	{"", "dlq redrive Q --partition redrive --yes"},
	{"", "dlq delete Q --yes"},
	{"", "group dead-letter Q Q --partition blocking --offset 0 --yes"},
	{"", "group pause Q Q"},
	{"", "group resume Q Q"},
	{"", "group limit Q Q --max-concurrency 3"},
	{"w", "group seek Q Q --to latest --yes"},
	{"", "group delete Q --yes"},
	{"w", "pop Q --partition waiting"},
	{"w", "push Q"},
	{"w", "schedule fire Q leap"},
	{"w", "schedule delete Q leap --yes"},
	{"", "queue configure Q --lease-time 30s"},
	{"", "queue pause Q"},
	{"", "queue resume Q"},
	{"", "queue delete Q-spare --yes"},
}

const mappedTenant = "b0000000-0000-4000-8000-000000000001"

//test:slow
func TestCommandsUnderEachRole(t *testing.T) {
	runUnderRoles(t, "default_reader", "mapped_writer", "mapped_admin")
}

func TestCommandsUnderTheOtherRolesAndTenants(t *testing.T) {
	dbtest.Long(t)
	runUnderRoles(t, "default_writer", "default_admin", "default_server", "mapped_reader", "mapped_server")
}

// runUnderRoles runs every command under logins whose names consist of a tenant, default or mapped, and a role.
func runUnderRoles(t *testing.T, logins ...string) {
	t.Parallel()
	dsn, owner := ownDatabase(t, "command_roles_"+logins[0])
	succeed(t, nil, "", "migrate", "up", "--dsn", dsn)
	succeed(t, nil, "", "migrate", "--roles", "--dsn", dsn)
	execAll(t, owner, `INSERT INTO queen_streams.quota (tenant_id, enabled) VALUES ('`+mappedTenant+`', true)`)
	login := func(name, role, tenant string) string {
		execAll(t, owner, fmt.Sprintf(`CREATE ROLE %s LOGIN PASSWORD 'secret' IN ROLE queen_%s`, name, role))
		if tenant != "" {
			execAll(t, owner, fmt.Sprintf(`INSERT INTO queen.tenant_roles VALUES ('%s', '%s')`, name, tenant))
		}
		u, err := url.Parse(dsn)
		require.NoError(t, err)
		u.User = url.UserPassword(name, "secret")
		return u.String()
	}
	for i, tenant := range []string{"", mappedTenant} {
		scope := []string{"default", "mapped"}[i]
		conn, err := pgx.Connect(t.Context(), login(scope+"_setup_"+logins[0], "server", tenant))
		require.NoError(t, err)
		defer conn.Close(t.Context())
		for _, role := range []string{"reader", "writer", "admin", "server"} {
			name := scope + "_" + role
			if !slices.Contains(logins, name) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				backend, names := []string{"--dsn", login(name, role, tenant)}, createRoleData(t, conn, name)
				for _, c := range commandRoles {
					want := term.ExitAuth
					if role == "admin" || role == "server" || strings.Contains(c.roles, role[:1]) {
						want = 0
					}
					got := clitest.Call(t, "1\n", clitest.With(backend, strings.Fields(names.Replace(c.command))...)...)
					assert.Equal(t, want, got.Code, "%s: %s", c.command, got.Err)
					if tenant != "" {
						assert.NotContains(t, got.Out, "default_", "%s shows another tenant", c.command)
					}
				}
			})
		}
	}
}

// createRoleData runs roleData, and returns the replacements for the placeholders of commandRoles.
func createRoleData(t *testing.T, conn *pgx.Conn, name string) *strings.Replacer {
	for _, statement := range roleData {
		execAll(t, conn, strings.ReplaceAll(statement, "Q", name))
	}
	pairs := []string{"Q", name}
	rows, _ := conn.Query(t.Context(), `
		SELECT partition, partition_id::text FROM queen.list_partition_status_v1($1)
		UNION ALL SELECT 'letter', id::text FROM queen.list_dead_letters_v1($1, p_tenant_id => NULL) WHERE partition = 'replay'`, name)
	var placeholder, id string
	_, err := pgx.ForEachRow(rows, []any{&placeholder, &id}, func() error {
		pairs = append(pairs, "<"+placeholder+">", id)
		return nil
	})
	require.NoError(t, err)
	return strings.NewReplacer(pairs...)
}
