package compat

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// encryptSteps encrypts the queues that the program steps will use.
func (in *installation) encryptSteps(prefix string) {
	in.exec(`SELECT queen.ensure_job_queue_v1($1 || task), queen.configure_queue_v1($1 || task, '{"encryptionEnabled": true}', 'merge')
		FROM unnest('{-order,-part,-assemble}'::text[]) task`, prefix)
}

// leaveChecks runs after the programs steps have stored their jobs and the server has stopped. In the unencrypted queues, it
// sends a signal, completes a child and redrives the failed jobs. Only the checks that this leaves can tell the waiting jobs.
func (in *installation) leaveChecks() {
	await(in.t, "the earlier checks", func() bool {
		return in.query(`SELECT worked::text FROM queen.log_check_jobs_step_v1()`)[0] == "0"
	})
	in.exec(readFile(in.t, releases[8-1].fixture("checks.sql")))
	require.Len(in.t, in.query(`SELECT name::text FROM queen.queues WHERE has_journals AND encryption_enabled`), 2*len(languages))
}

// Jobs that have begun under the rules of release 8 are finished at each stage of a rolling upgrade.
func TestStepsContinueAtEachStageOfAnUpgrade(t *testing.T) {
	t.Parallel()
	released := releases[8-1]
	in := install(t, released)
	stop := in.serve(released)
	run := func(client *tree, queue string, args ...string) string {
		return in.runScript(preparePython(t, client, source{released.programsDir(), "old_rules/jobs.py"})[0], client, queue, args...)
	}
	stored := map[string][]string{}
	store := func(queues ...string) {
		for _, queue := range queues {
			stored[queue] = strings.Fields(run(released, queue, "store"))
		}
	}
	finish := func(client *tree, queues ...string) {
		for _, queue := range queues {
			require.Equal(t, "redriven 1\n['first', 'second'] invoiced Ada Ada\npages 2 repeated steps []\n",
				run(client, queue, stored[queue]...), queue)
		}
	}

	store("schema", "server", "client")
	in.run(current, "", "migrate", "up")
	finish(released, "schema")
	store("stored-on-schema")
	stop()
	in.serve(current)
	finish(released, "server")
	store("stored-on-server")
	finish(current, "client", "stored-on-schema", "stored-on-server")
	in.run(current, "", "verify")
}
