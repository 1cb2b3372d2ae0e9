package compat

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// Release 8 has let a task run on another program's log. The upgrade and the doctor name it until the operator has chosen.
func TestEarlierTasksThatShareALogAreNamed(t *testing.T) {
	useEarlierReleases(t)
	released := releases[8-1]
	in := install(t, released)
	in.exec(`SELECT queen.push_v1(q, '1', 'p') FROM unnest('{adopted,detached,log}'::text[]) q;
		SELECT queen.define_job_queue_v1(q, '{"jobs": {}}') FROM unnest('{adopted,detached,task}'::text[]) q`)

	out, err := in.command(current, "migrate", "up").CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Regexp(t, `(?s)adopted.* runs on the log of another program.*detached.* runs on the log of another program`, string(out))
	require.NotRegexp(t, `task \W+(log|task)\W`, string(out))

	named := func() (queues []string) {
		out, _ := in.command(current, "doctor", "-o", "json").Output() // any warning makes it fail
		for _, f := range decode[struct {
			Findings []struct{ Check, Object string }
		}](in, string(out)).Findings {
			if f.Check == "task or log" {
				queues = append(queues, f.Object)
			}
		}
		return queues
	}
	require.ElementsMatch(t, []string{"queue adopted", "queue detached"}, named())
	in.run(current, "", "task", "adopt", "adopted", "--yes", "--dsn", in.dsn)
	in.run(current, "", "task", "detach", "detached", "--yes", "--dsn", in.dsn)
	require.Empty(t, named())
	require.Equal(t, []string{"adopted task 1", "detached log 1"}, in.query(`SELECT concat_ws(' ', q.name, q.kind, m.payload)
		FROM queen.queues q, LATERAL queen.read_v1(q.name, 'p') m WHERE q.name IN ('adopted', 'detached') ORDER BY 1`))
}
