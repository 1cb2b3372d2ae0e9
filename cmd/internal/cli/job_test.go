package cli

import (
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

func (s session) reference(output string) string {
	s.t.Helper()
	found := regexp.MustCompile(`reference:? (\S+)`).FindStringSubmatch(output)
	require.NotNil(s.t, found, output)
	return found[1]
}

//test:quick
func TestJobCommands(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		pushed := s.reference(s.pipe(0, `{"id":"a"}`, "push Q --partition p --id-key id -o table"))
		require.Regexp(t, `state: +pending`, s.run(0, "job status -o table", pushed))
		require.Contains(t, s.run(4, "job retry", pushed), "no back-off")
		require.Regexp(t, `"state": ?"canceled"`, s.run(0, "job cancel --queue Q --partition p --id a -o json"))
		require.Regexp(t, `state: +canceled`, s.run(0, "job status -o table", pushed))

		timer := s.reference(s.run(0, "timer schedule Q 1 --in 1h -o table"))
		require.Regexp(t, `state: +scheduled(.|\n)*run at:`, s.run(0, "job status -o table", timer))
		require.Regexp(t, `state: +canceled`, s.run(0, "job cancel -o table", timer))

		require.Contains(t, s.run(4, "job status --queue Q --id b"), "not found")
		require.Contains(t, s.run(4, "job status abcd"), "reference")
		require.Contains(t, s.run(1, "job status --queue Q"), "either REFERENCE")
		require.Contains(t, s.run(1, "job cancel --id a", pushed), "either REFERENCE")
	})
}

func TestJobListAndBulkActions(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		s.pipe(0, `{"user":{"id":7}}`+"\n"+`{"user":{"id":"x"}}`+"\n"+`"\u001b[2J"`+"\n", "push Q")
		require.Regexp(t, `(?m)^TASK +STATE .*PAYLOAD\n\S+ +pending .*\{"user":\{"id":7\}\}\n\z`, s.run(0, "job list --queue Q --field user.id=7 -o table"))
		first := s.run(0, "job list --queue Q --limit 2 -o json")
		after := regexp.MustCompile(`"next": "(\S+)"`).FindStringSubmatch(first)[1]
		require.Contains(t, s.run(0, "job list --queue Q -o table --after", after), `"\u001b[2J"`)
		reference := regexp.MustCompile(`"reference": "(\S+)"`).FindStringSubmatch(first)[1]
		require.Regexp(t, `why: +No consumer has asked`, s.run(0, "job status -o table", reference))

		require.Regexp(t, `pending +3`, s.run(0, "job cancel --queue Q --dry-run -o table"))
		require.Contains(t, s.run(1, "job cancel --queue Q"), "--yes")
		require.Contains(t, s.run(1, "job cancel --yes --text user"), "--all")
		require.Contains(t, s.run(1, "job cancel --dry-run", reference), "exclude REFERENCE")
		require.Contains(t, s.run(1, "job retry --queue Q --state pending --yes"), "state must be retrying")
		require.Contains(t, s.run(0, "job cancel --queue Q --field user.id=x --yes -o table"), "1 job canceled")
		require.Regexp(t, `pending +2`, s.run(0, "job cancel --queue Q --dry-run -o table"))
		require.Contains(t, s.run(4, "job redrive --queue Q --yes"), "no job matches")
	})
}

func TestJobRerun(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		conn, err := pgx.Connect(t.Context(), clitest.Shared(t).DSN(t))
		require.NoError(t, err)
		defer conn.Close(t.Context())
		_, err = conn.Exec(t.Context(), `SELECT queen.define_job_queue_v1($1, '{}')`, s.name)
		require.NoError(t, err)
		for _, payload := range []string{"1", "2"} {
			s.run(0, "job enqueue Q", payload)
			s.pipe(0, s.run(0, "pop Q -o ndjson"), "ack -")
		}
		require.Regexp(t, `completed +2`, s.run(0, "job rerun --task Q --dry-run -o table"))
		require.Contains(t, s.run(1, "job rerun --task Q"), "--yes")
		require.Contains(t, s.run(1, "job rerun --task Q --state dead_letter --yes"), "state must be completed")

		var next string // as after an interruption
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT queen.rerun_jobs_step_v1(jsonb_build_object('task', $1::text), p_limit => 1) ->> 'next'`,
			s.name).Scan(&next))
		require.Contains(t, s.run(0, "job rerun --task Q -o table --after", next), "1 job enqueued again")
		require.Regexp(t, `pending +2`, s.run(0, "job cancel --task Q --dry-run -o table"))
		require.Contains(t, s.run(0, "job rerun --task Q --yes -o table"), "2 jobs enqueued again")
		for range 2 { // as after a first step whose response was lost
			require.Contains(t, s.run(0, "job rerun --task Q -o table --after start:7 --since", "1h ago"), "2 jobs enqueued again")
		}
		require.Regexp(t, `pending +6`, s.run(0, "job cancel --task Q --dry-run -o table"))
	})
}

func TestFiltersTellPostponedFromFailedJobs(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		for _, status := range []string{"retry", "failed"} {
			s.pipe(0, `"`+status+`"`, "push Q --partition", status)
			s.pipe(0, s.run(0, "pop Q -o ndjson --partition", status), "ack - --retry-after 1h --status", status)
		}
		require.Regexp(t, `^TASK.*\n\S+ +postponed .*\n\z`, s.run(0, "job list --queue Q --state postponed -o table"))
		require.Regexp(t, `^TASK.*\n\S+ +retrying .*\n\z`, s.run(0, "job list --queue Q --state retrying --exclude-postponed -o table"))
		reference := regexp.MustCompile(`"reference": "(\S+)"`).FindStringSubmatch(s.run(0, "job list --queue Q --state postponed -o json"))[1]
		require.Regexp(t, `state: +postponed`, s.run(0, "job status -o table", reference))
		require.Regexp(t, `(?s)"state": "retrying".*\n  "postponed": true`, s.run(0, "job status -o json", reference))
		require.Contains(t, s.run(0, "job retry --queue Q --dry-run -o table"), "include 1 postponed job")
		require.Contains(t, s.run(0, "job cancel --queue Q --state retrying --exclude-postponed --yes -o table"), "1 job canceled")
		require.Regexp(t, `"postponed": ?1`, s.run(0, "job retry --queue Q --state postponed --yes -o json"))
	})
}

func TestJobListIsNewestFirstAndItsIDsAreFound(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		for _, partition := range []string{"b", "c", "a"} {
			s.pipe(0, `"`+strings.Repeat(partition, 300)+`"`, "push Q --partition", partition)
		}
		list := s.run(0, "job list --queue Q -o table")
		require.Regexp(t, `"aaa.*\n.*"ccc.*\n.*"bbb`, list)
		require.NotRegexp(t, `.{121}`, list)
		require.Regexp(t, `(?s)"aaa.*"bbb.*"ccc`, s.run(0, "job list --queue Q -o json"), "programs keep their order")
		id := regexp.MustCompile(`(\S+) +"ccc`).FindStringSubmatch(list)[1]
		require.Regexp(t, `partition: +c\n`, s.run(0, "job status -o table", id))

		for _, partition := range []string{"a", "b"} {
			s.pipe(0, `{"id":"twice"}`, "push Q --id-key id --partition", partition)
		}
		require.Contains(t, s.run(1, "job cancel twice --queue Q"), "several jobs have this id")
	})
}

func TestPriorityFlagAndCopy(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		const want = `"regent-priority": ?"high"`
		require.Contains(t, s.pipe(1, "1\n", "push Q --priority high"), "unordered queue")
		require.Contains(t, s.pipe(1, "1\n", "push Q --priority urgent"), "high")
		s.run(0, "queue configure Q --ordered=false")
		s.run(0, "queue configure Q-copy --ordered=false")
		s.pipe(0, "1\n", "push Q --priority HIGH")
		s.run(0, "timer schedule Q 2 --in 1h --key k --priority high")
		require.Regexp(t, want, s.run(0, "timer show Q k -o json"))
		require.Regexp(t, want, s.run(0, "schedule set Q n @yearly 3 --priority high -o json"))

		exported := regexp.MustCompile(`(?m)^\{.*`).FindString(s.run(0, "pop Q -o ndjson"))
		s.pipe(0, exported, "push Q-copy --partition-key partition --payload-key data --headers-key headers")
		require.Contains(t, s.run(0, "pop Q-copy -o ndjson"), "Default-high-")
	})
}

func TestPartitionLimitFlags(t *testing.T) {
	eachBackend(t, func(s session) {
		s.run(0, "queue configure Q --ordered=false")
		require.Contains(s.t, s.run(0, "group limit G Q --partition-concurrency 2 --partition-rate 10/m -o table"),
			"partition concurrency 2, partition rate 10/1m")
		require.Contains(s.t, s.run(0, "group limit G Q --partition-concurrency none --partition-rate none -o table"), "no limits")
	})
}

func TestUniqueAndExpiringSchedule(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		require.Regexp(t, `"regent-expires-ms": ?"90000",\s*"regent-unique-key": ?"[0-9a-f]{64}"`,
			s.run(0, "schedule set Q n @yearly 3 --unique --expires 90s -o json"))
		require.Contains(t, s.run(1, "schedule set Q n @yearly 3 --expires 0s"), "expiresMs")
		id := regexp.MustCompile(`"(n@.*)"`).FindStringSubmatch(s.run(0, "schedule fire Q n -o table"))[1]
		require.Contains(t, s.run(0, "job status --queue Q -o table --id", id), "must start by:")
		require.Contains(t, s.run(1, "schedule fire Q n"), "previous job is unfinished")
	})
}

func TestJobStatusNamesOnlyTheGroupAndPartitionThatAUserHasChosen(t *testing.T) {
	eachBackend(t, func(s session) {
		s.run(0, "job enqueue Q 7 --id first")
		require.NotRegexp(s.t, `partition:|group:`, s.run(0, "job status first --queue Q -o table"))
		s.run(0, "pop Q --group G")
		require.Regexp(s.t, `group: +\S`, s.run(0, "job status first --queue Q --group G -o table"))
	})
}
