package compat

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// djangoOutput is what the Django project prints about the results of its tasks, before and after it runs the rest.
const djangoOutput = `statuses SUCCESSFUL FAILED READY READY READY
returned [21, 1] [2] True
failed 2 builtins.ZeroDivisionError builtins.ZeroDivisionError
priorities -10 10 Ada Grace
ran 2
Hello, Ada; Grüß dich, Grace; Hello, Edsger; billed 7 2001-02-03; canceled
`

// Applications keep the references and result ids of the jobs that they have stored with a release. They then move to the
// current client, whose Django app upgrades the schema, and finish those jobs.
func TestTasksSurviveUpgrade(t *testing.T) {
	t.Parallel()
	for _, released := range selectedFrom(5) {
		t.Run(released.name, func(t *testing.T) {
			in := install(t, released)
			stop := in.serve(released)
			stored := map[string][]string{"django": strings.Fields(in.runScript(djangoProject(t, released), released, "django", "store"))}
			for _, l := range languages {
				stored[l.name] = strings.Fields(in.runScript(newest(l.programs(t, released), "tasks"), released, l.name, "store"))
				require.NotEmpty(t, stored[l.name])
			}
			stop()

			require.NotEmpty(t, stored["django"])
			require.Equal(t, djangoOutput, in.runScript(djangoProject(t, current), current, "django", stored["django"]...))
			in.serve(current)
			for _, l := range languages {
				require.Equal(t, scripts["tasks"].output, in.runScript(newest(l.programs(t, current), "tasks"), current, l.name, stored[l.name]...), l.name)
			}

			// The app starts the server of its own release, also when another application has upgraded the schema.
			for _, client := range []*tree{released, current} {
				require.Equal(t, djangoOutput, in.runScript(djangoProject(t, client), client, newQueueName()), client.name)
			}
			in.run(current, "", "verify")
		})
	}
}

// djangoProject returns the project of release 5 with Django 6 and the app of a client.
func djangoProject(t *testing.T, client *tree) program {
	p := preparePython(t, client, source(releases[4].fixture("django_project/manage.py")))[0]
	installing.Lock()
	defer installing.Unlock()
	var err error
	p.argv[0], err = runTool("install/django", "6")
	require.NoError(t, err)
	return p
}
