package compat

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// encryptTasks encrypts the queues that the program steps or sagas will use.
func (in *installation) encryptTasks(p taskProgram) {
	tasks := map[string][]string{"steps": {"-order", "-part", "-assemble"}, "sagas": {"-trip", "-tour"}}[p.kind()]
	in.exec(`SELECT queen.ensure_job_queue_v1($1 || task), queen.configure_queue_v1($1 || task, '{"encryptionEnabled": true}', 'merge')
		FROM unnest($2::text[]) task`, p.queue, tasks)
}

// leaveChecks runs after the programs have stored their jobs and the server has stopped. In the unencrypted queues, it signals,
// completes, redrives and cancels some jobs. Only the checks that this leaves can tell the waiting jobs, and enqueue the hooks.
func (in *installation) leaveChecks(released *tree) {
	await(in.t, "the earlier checks", func() bool {
		return in.query(`SELECT worked::text FROM queen.log_check_jobs_step_v1()`)[0] == "0"
	})
	in.exec(readFile(in.t, released.fixture("checks.sql")))
	require.Len(in.t, in.query(`SELECT name::text FROM queen.queues WHERE has_journals AND encryption_enabled AND name ~ '-(order|assemble)$'`),
		2*len(languages))
}

// Sagas and their hooks are begun and finished at each stage of a rolling upgrade.
func TestSagasContinueAtEachStageOfAnUpgrade(t *testing.T) {
	t.Parallel()
	in := install(t, latest)
	stop := in.serve(latest)
	run := func(client *tree, queue string, args ...string) string {
		return in.runScript(ofKind(golang.programs(t, latest, client), "sagas"), client, queue, args...)
	}
	stored := map[string][]string{}
	store := func(queues ...string) {
		for _, queue := range queues {
			stored[queue] = strings.Fields(run(latest, queue, "store"))
		}
	}
	finish := func(client *tree, queues ...string) {
		for _, queue := range queues {
			require.Equal(t, scripts["sagas"], run(client, queue, stored[queue]...), queue)
		}
	}

	store("schema", "server")
	in.run(current, "", "migrate", "up")
	finish(latest, "schema")
	store("stored-on-schema")
	stop()
	in.serve(current)
	finish(latest, "server")
	store("stored-on-server")
	finish(current, "stored-on-schema", "stored-on-server")
	in.run(current, "", "verify")
}

// Jobs that have begun under the rules for steps of release 8 are finished by the current client.
func TestEarlierRulesOfStepsContinue(t *testing.T) {
	useEarlierReleases(t)
	released := releases[8-1]
	in := install(t, released)
	run := func(written, client *tree, args ...string) string {
		return in.runScript(preparePython(t, client, source{written.programsDir(), "old_rules/jobs.py"})[0], client, "old", args...)
	}
	stop := in.serve(released)
	stored := strings.Fields(run(released, released, "store"))
	stop()
	in.run(current, "", "migrate", "up")
	in.serve(current)
	require.Equal(t, "redriven 1\n['first', 'second'] invoiced Ada Ada\npages 2 repeated steps []\n", run(latest, current, stored...))
	in.run(current, "", "verify")
}
