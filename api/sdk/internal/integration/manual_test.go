package integration

import (
	"context"
	"hash/crc32"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
)

// TestManual runs the examples of each page of the manual in one language, or those of the pages whose path matches
// REGENT_TEST_PAGES in every language. Its subtests compile them, so no other test runs beside it.
//
//test:slow
func TestManual(t *testing.T) {
	pages := os.Getenv("REGENT_TEST_PAGES")
	all := manualExamples(t, pages)
	if pages == "" {
		all, _ = splitByLanguage(all)
	}
	runExamples(t, all)
}

func TestManualInOtherLanguages(t *testing.T) {
	dbtest.Long(t)
	_, others := splitByLanguage(manualExamples(t, ""))
	runExamples(t, others)
}

// splitByLanguage chooses one of the languages of each page by a checksum of its path.
func splitByLanguage(all []*example) (chosen, others []*example) {
	languagesOf := map[string][]string{}
	for _, e := range all {
		if !slices.Contains(languagesOf[e.page], e.language) {
			languagesOf[e.page] = append(languagesOf[e.page], e.language)
		}
	}
	for _, e := range all {
		if names := languagesOf[e.page]; e.language == names[crc32.ChecksumIEEE([]byte(e.page))%uint32(len(names))] {
			chosen = append(chosen, e)
		} else {
			others = append(others, e)
		}
	}
	return chosen, others
}

func runExamples(t *testing.T, all []*example) {
	for _, name := range exampleLanguages {
		examples := slices.DeleteFunc(slices.Clone(all), func(e *example) bool { return e.language != name })
		if len(examples) == 0 {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			command := exampleBuilders[name](t, examples)
			for i, first := range examples {
				if i > 0 && examples[i-1].page == first.page {
					continue
				}
				t.Run(first.page, func(t *testing.T) {
					f := &fixture{T: t, db: dbtest.Reused(t)}
					f.url = listen(t, startKeptServer(t, f.db), http.Handler.ServeHTTP)
					for _, e := range examples {
						if e.page == first.page {
							f.runExample(e, command(e))
						}
					}
				})
			}
		})
	}
}

// skipTime makes timers, schedules, sleeps and back-offs due, so that examples can have real delays. Each schedule fires once.
const skipTime = `
	UPDATE queen.log_timers SET fire_at = now(), deliver_at = now() WHERE fire_at > now();
	UPDATE queen.schedules SET next_at = now(), fire_at = now() WHERE fire_at > now() AND last_fired_at IS NULL;
	UPDATE queen.job_journal SET until = now() WHERE kind = 'sleep' AND until > now();
	SELECT queen._end_backoff(partition_id, consumer_group, "offset", due_at) FROM queen.log_open_messages
		WHERE lease_id IS NULL AND due_at > now() AND due_at < 'infinity';
	SELECT queen._end_backoff(partition_id, consumer_group, committed + 1, retry_at) FROM queen.log_consumers WHERE retry_at > now()`

// loseLeaseOnce defines a function for the hidden code of a handler. Its first call expires all leases, as if the worker
// had stalled, so the job is delivered again while that handler goes on. An expired lease can still record a step until
// a pop takes it. With taken, it belongs to another worker at once, so the running step is certain to be repeated.
var loseLeaseOnce = `
	CREATE SEQUENCE lease_losses;
	CREATE FUNCTION lose_lease_once(taken boolean DEFAULT false) RETURNS void LANGUAGE plpgsql SET lock_timeout = '20ms' AS $$
	BEGIN
		IF nextval('lease_losses') > 1 THEN
			RETURN;
		END IF;
		LOOP
			BEGIN
				EXECUTE $sql$` + leaseExpiry("true") + `$sql$;
				UPDATE queen.log_open_messages SET lease_id = gen_random_uuid() WHERE taken AND lease_id IS NOT NULL;
				RETURN;
			EXCEPTION WHEN lock_not_available OR deadlock_detected THEN -- starts again, as fixture.update does
			END;
		END LOOP;
	END $$`

func (f *fixture) runExample(e *example, command []string) {
	if e.has(`lose_lease_once\(`) {
		f.exec(loseLeaseOnce)
	}
	if e.setUp != "" {
		f.exec(e.setUp)
	}
	limit := waitLimit
	env := clientEnv("REGENT_URL="+f.url, "DATABASE_URL="+f.databaseURL(), "PYTHONPATH="+must(filepath.Abs(python.dir)))
	if e.has(`Regent\.(embed|start)\(|Server\b|regenttest\.Start`) {
		limit *= 4 // it may create a database cluster
		if os.Getenv("REGENT_BIN") == "" {
			env = append(env, "REGENT_BIN="+must(regentCommand()))
		}
	}
	ctx, cancel := context.WithTimeout(f.Context(), limit)
	defer cancel()
	var output transcript
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = f.TempDir(), env, output.file(f), output.file(f)
	require.NoError(f, cmd.Start())
	exited := make(chan error, 1)
	go func() { exited <- cmd.Wait() }()

	addsWorker := e.needsWorker() || e.worksInBackground()
	for stopped := false; ; {
		select {
		case err := <-exited:
			require.Empty(f, e.missingLines(output.String()), "%s has printed:\n%s", e.name, &output)
			for _, line := range e.forbidden {
				require.Negative(f, indexOfLine(strings.Split(output.String(), "\n"), line), "%s must not print %q:\n%s", e.name, line, &output)
			}
			// A program that handles no signal is ended by it.
			if status := cmd.ProcessState.Sys().(syscall.WaitStatus); !stopped || status.Signal() != syscall.SIGTERM {
				require.NoError(f, err, "%s has printed:\n%s", e.name, &output)
			}
			return
		case <-time.After(100 * time.Millisecond):
		}
		if e.endless && !stopped && e.missingLines(output.String()) == nil {
			stopped = cmd.Process.Signal(syscall.SIGTERM) == nil
		} else if e.endless && !stopped {
			if addsWorker && !strings.Contains(output.String(), workerStarts) {
				continue // no timer fires while the example may still replace it
			}
			f.update(skipTime)
		}
		must(db.New(f.db.Pool).FireTimersStep(f.Context(), db.FireTimersStepParams{MaxRows: 1000, MaxAttempts: 5, BackoffMinMs: 1, BackoffMaxMs: 1}))
		must(db.New(f.db.Pool).CheckJobsStep(f.Context(), 1000))
	}
}

// missingLines returns the expected lines that the output lacks. Their order counts unless the example is endless.
func (e *example) missingLines(output string) (missing []string) {
	lines := strings.Split(output, "\n")
	for _, want := range e.prints {
		if i := indexOfLine(lines, want); i < 0 {
			missing = append(missing, want)
		} else if e.endless {
			lines = slices.Delete(lines, i, i+1)
		} else {
			lines = lines[i+1:]
		}
	}
	return missing
}

// indexOfLine returns the position of the first line that matches want, in which "..." is any text, or -1.
func indexOfLine(lines []string, want string) int {
	pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(want), `\.\.\.`, ".*") + "$")
	return slices.IndexFunc(lines, func(line string) bool { return pattern.MatchString(strings.TrimSpace(line)) })
}
