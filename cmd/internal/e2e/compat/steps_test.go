package compat

import "github.com/stretchr/testify/require"

// encryptSteps encrypts the queues that the program steps will use.
func (in *installation) encryptSteps(prefix string) {
	in.exec(`SELECT queen.ensure_job_queue_v1($1 || task), queen.configure_queue_v1($1 || task, '{"encryptionEnabled": true}', 'merge')
		FROM unnest('{-order,-part,-assemble}'::text[]) task`, prefix)
}

// leaveChecks runs after the programs steps have stored their jobs and the server has stopped. In the unencrypted queues, it
// sends a signal, completes a child and redrives the failed ones. Only the checks that this leaves can tell the waiting jobs.
func (in *installation) leaveChecks() {
	await(in.t, "the earlier checks", func() bool {
		return in.query(`SELECT worked::text FROM queen.log_check_jobs_step_v1()`)[0] == "0"
	})
	in.exec(readFile(in.t, releases[8-1].fixture("checks.sql")))
	require.Len(in.t, in.query(`SELECT name::text FROM queen.queues WHERE has_journals AND encryption_enabled`), 2*len(languages))
}
