package compat

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// djangoProjects lists the projects, with what they print when they finish their jobs.
var djangoProjects = []struct {
	release      int
	file, output string
}{
	{5, "manage.py", `statuses SUCCESSFUL FAILED READY READY READY
returned [21, 1] [2] True
failed 2 builtins.ZeroDivisionError builtins.ZeroDivisionError
priorities -10 10 Ada Grace
ran 2
Hello, Ada; Grüß dich, Grace; Hello, Edsger; billed 7 2001-02-03; canceled
`},
	{6, "with_options.py", `FAILED 1 50 DeadLetter
duplicates True True
returned 7-en 8-de Bonn Köln/Süd Ada
failure __main__.convert ['intro.mov']
`},
	{7, "with_schedules.py", "fired Europe/Berlin\nfired Europe/Berlin\nduplicate True\nreturned 8 6 sent Zoë-fr\n"},
}

// Applications keep the references and result ids of the jobs that they have stored with a release. They then move to the
// current client, whose Django app upgrades the schema, and finish those jobs.
//
// Old workers also receive the jobs of new producers, so the current client must store them in the same form.
func TestTasksSurviveUpgrade(t *testing.T) {
	t.Parallel()
	trees := releases
	if !testsLatest {
		trees = selected
	}
	forEach(t, between(5, latest.release, trees), func(t *testing.T, released *tree) {
		in := install(t, released)
		stop := in.serve(released)
		references := in.storeTasks(slices.Concat(djangoPrograms(t, released, released), taskPrograms(t, released, released)))
		form := in.storedForm()
		stop()
		if testsLatest { // the long run needs only the form
			in.finishTasks(djangoPrograms(t, released, current), references)
			stop = in.serve(current)
			in.finishTasks(taskPrograms(t, released, current), references)
			in.run(current, "", "verify")
			stop()
		}
		if !slices.Contains(selected, released) {
			return
		}

		in = install(t, current)
		in.serve(current)
		references = in.storeTasks(slices.Concat(djangoPrograms(t, released, current), taskPrograms(t, released, current)))
		require.Empty(t, missing(form, in.storedForm()), "only the release stores this")
		// The Django app starts the server of its own release, although the schema is newer.
		in.finishTasks(slices.Concat(djangoPrograms(t, released, released), taskPrograms(t, released, released)), references)
		in.run(current, "", "verify")
	})
}

// storesWith reports whether a release stores jobs with the programs of a given one. An older release has only its own, so
// that the cost of each does not grow with their number.
func (r *tree) storesWith(release int) bool {
	return release == r.release || release < r.release && (r == latest || dbtest.IsExploring())
}

// taskProgram is a program that stores jobs in one run and finishes them in another.
type taskProgram struct {
	program
	client        *tree
	queue, output string
}

// taskPrograms returns the programs of a release, except those for Django, built with a client.
func taskPrograms(t *testing.T, released, client *tree) (programs []taskProgram) {
	for _, l := range languages {
		for _, p := range l.programs(t, client) {
			if script := scripts[p.kind()]; p.storesJobs() && released.storesWith(script.oldestServer) {
				programs = append(programs, taskProgram{p, client, l.name + "-" + p.kind(), script.output})
			}
		}
	}
	return programs
}

// djangoPrograms returns the projects of a release with Django 6 and the app of a client.
func djangoPrograms(t *testing.T, released, client *tree) (programs []taskProgram) {
	installing.Lock()
	python, err := runTool("install/django", "6")
	installing.Unlock()
	require.NoError(t, err)
	for _, project := range djangoProjects {
		if released.storesWith(project.release) {
			p := preparePython(t, client, source(releases[project.release-1].fixture("django_project/"+project.file)))[0]
			p.argv[0] = python
			programs = append(programs, taskProgram{p, client, "django", project.output})
		}
	}
	return programs
}

// storeTasks returns the references that each program has printed.
func (in *installation) storeTasks(programs []taskProgram) map[source][]string {
	references := map[source][]string{}
	for _, p := range programs {
		references[p.source] = strings.Fields(in.runScript(p.program, p.client, p.queue, "store"))
		require.NotEmpty(in.t, references[p.source], p.name())
	}
	return references
}

func (in *installation) finishTasks(programs []taskProgram, references map[source][]string) {
	for _, p := range programs {
		require.Equal(in.t, p.output, in.runScript(p.program, p.client, p.queue, references[p.source]...), "%s with client %s", p.name(), p.client.name)
	}
}

// storedForm returns a line for each message and for each of its headers, without what differs from run to run.
func (in *installation) storedForm() []string {
	in.awaitRow("the due timers", `SELECT FROM queen.queues q, LATERAL queen.list_timers_v1(q.name) t WHERE t.deliver_at <= now() HAVING count(*) = 0`)
	form := in.query(`
		SELECT concat_ws(' ', q.name, regexp_replace(p.name, '^Default.*', 'Default'),
			regexp_replace(m.payload::jsonb::text, '(?<="enqueued_at": ")[0-9T:.-]+', ''), h.key,
			CASE WHEN h.key !~ '^regent-(failure-.*|.*-at)$' THEN h.value END)
		FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id, LATERAL queen.read_v2(q.name, p.name) m,
			LATERAL (SELECT * FROM jsonb_each_text(m.headers) UNION ALL SELECT NULL, NULL) h`)
	require.NotEmpty(in.t, form)
	return form
}
