package compat

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// djangoProjects has what each project prints when it finishes its jobs.
var djangoProjects = map[string]string{
	"manage.py": `statuses SUCCESSFUL FAILED READY READY READY
returned [21, 1] [2] True
failed 2 builtins.ZeroDivisionError builtins.ZeroDivisionError
priorities -10 10 Ada Grace
ran 2
Hello, Ada; Grüß dich, Grace; Hello, Edsger; billed 7 2001-02-03; canceled
`,
	"with_options.py": `FAILED 1 50 DeadLetter
duplicates True True
returned 7-en 8-de Bonn Köln/Süd Ada
failure __main__.convert ['intro.mov']
`,
	"with_schedules.py": "fired Europe/Berlin\nfired Europe/Berlin\nduplicate True\nreturned 8 6 sent Zoë-fr\n",
	"with_steps.py":     "returned; Hello, Zoë; Hello, Ben\ncalled Ben\n",
}

func TestTasksSurviveUpgrade(t *testing.T) {
	t.Parallel()
	testTasksSurviveUpgrade(t, latest)
}

// Tasks exist from release 5 on.
func TestEarlierTasksSurviveUpgrade(t *testing.T) {
	useEarlierReleases(t)
	forEach(t, earlier[4:], func(t *testing.T, released *tree) { testTasksSurviveUpgrade(t, released) })
}

// Applications keep the references and result ids of the jobs that they have stored with a release. They then move to the
// current client, whose Django app upgrades the schema, and finish those jobs.
func testTasksSurviveUpgrade(t *testing.T, released *tree) {
	in := install(t, released)
	stop := in.serve(released)
	stored := in.storeTasks(released, released)
	stop()
	if released.release >= 8 {
		in.leaveChecks(released)
	}
	in.finishTasks(djangoPrograms(t, latest, current), stored)
	stop = in.serve(current)
	programs := taskPrograms(t, latest, current)
	if released.release == 8 {
		for i := range programs {
			programs[i].output = withSharedChild(programs[i].output)
		}
	}
	in.finishTasks(programs, stored)
	require.Empty(t, stored, "no program has finished these jobs")
	in.run(current, "", "verify")
	stop()
}

// While the clients are replaced, released workers receive the jobs of current producers. The current client must therefore
// store them in the same form.
func TestFurtherReleasedWorkersFinishCurrentJobs(t *testing.T) {
	t.Parallel()
	released := install(t, latest)
	stop := released.serve(latest)
	released.storeTasks(latest, latest)
	releasedForm := released.storedForm()
	stop()

	in := install(t, current)
	in.serve(current)
	stored := in.storeTasks(latest, current)
	require.Empty(t, missing(releasedForm, in.storedForm()), "only the release stores this")
	// The Django app starts the server of its own release, although the schema is newer.
	in.finishTasks(slices.Concat(djangoPrograms(t, latest, latest), taskPrograms(t, latest, latest)), stored)
	in.run(current, "", "verify")
}

// taskProgram is a program that stores jobs in one run and finishes them in another.
type taskProgram struct {
	program
	client        *tree
	queue, output string
	encrypted     bool
}

// storedTasks has what each program has printed when it stored its jobs, under the program's name and queue.
type storedTasks map[[2]string][]string

func (p taskProgram) key() [2]string { return [2]string{p.name, p.queue} }

// taskPrograms returns the programs of a release, except those for Django, built with a client.
func taskPrograms(t *testing.T, written, client *tree) (programs []taskProgram) {
	for _, l := range languages {
		for _, p := range l.programs(t, written, client) {
			if p.storesJobs() {
				programs = append(programs, taskProgram{p, client, l.name + "-" + p.kind(), scripts[p.kind()], false})
			}
			// The server does the encryption, so one language suffices for the longer program.
			if p.kind() == "steps" || p.kind() == "sagas" && l.name == golang.name {
				programs = append(programs, taskProgram{p, client, l.name + "-encrypted", scripts[p.kind()], true})
			}
		}
	}
	return programs
}

// djangoPrograms returns the projects of a release with Django 6 and the app of a client.
func djangoPrograms(t *testing.T, written, client *tree) (programs []taskProgram) {
	installing.Lock()
	python, err := runTool("install/django", "6")
	installing.Unlock()
	require.NoError(t, err)
	projects, err := os.ReadDir(written.programsDir() + "/django_project")
	require.NoError(t, err)
	for _, project := range projects {
		p := preparePython(t, client, source{written.programsDir(), "django_project/" + project.Name()})[0]
		p.argv[0] = python
		programs = append(programs, taskProgram{p, client, "django", djangoProjects[project.Name()], false})
	}
	return programs
}

// storeTasks runs the first half of the programs of a release.
func (in *installation) storeTasks(written, client *tree) storedTasks {
	stored := storedTasks{}
	for _, p := range slices.Concat(djangoPrograms(in.t, written, client), taskPrograms(in.t, written, client)) {
		if p.encrypted {
			in.encryptTasks(p)
		}
		stored[p.key()] = strings.Fields(in.runScript(p.program, client, p.queue, "store"))
		require.NotEmpty(in.t, stored[p.key()], p.name)
	}
	return stored
}

// finishTasks runs the second half of those programs that have stored jobs, and removes these from stored.
func (in *installation) finishTasks(programs []taskProgram, stored storedTasks) {
	for _, p := range programs {
		if arguments, ok := stored[p.key()]; ok {
			require.Equal(in.t, p.output, in.runScript(p.program, p.client, p.queue, arguments...), "%s with client %s", p.key(), p.client.name)
			delete(stored, p.key())
		}
	}
}

// storedForm returns a line for each unencrypted message and for each of its headers, without what differs from run to run.
func (in *installation) storedForm() []string {
	// A child that waits for its unique key stays a timer.
	in.awaitRow("the due timers", `SELECT FROM queen.log_timers t
		WHERE t.deliver_at <= now() AND to_jsonb(t) ->> 'key_role' IS DISTINCT FROM 'awaits' HAVING count(*) = 0`)
	form := in.query(`
		SELECT concat_ws(' ', q.name, regexp_replace(p.name, '^Default.*', 'Default'),
			regexp_replace(m.payload::jsonb::text, '(?<="enqueued_at": ")[0-9T:.-]+', ''), h.key,
			CASE WHEN h.key !~ '^regent-(parent|failure-.*|.*-at)$' THEN h.value END)
		FROM queen.queues q JOIN queen.log_partitions p ON p.queue_id = q.id, LATERAL queen.read_v2(q.name, p.name) m,
			LATERAL (SELECT * FROM jsonb_each_text(m.headers) UNION ALL SELECT NULL, NULL) h
		WHERE NOT q.encryption_enabled`)
	require.NotEmpty(in.t, form)
	return form
}
