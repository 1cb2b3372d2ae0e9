package cli

import (
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

type object = map[string]any

// post calls a route of the shared server, as a worker does.
func (s session) post(route string, parts ...object) {
	s.t.Helper()
	request := object{}
	for _, part := range parts {
		maps.Copy(request, part)
	}
	body, err := json.Marshal(request)
	require.NoError(s.t, err)
	response, err := http.Post(clitest.Shared(s.t).URL+"/api/v1/"+route, "application/json", bytes.NewReader(body))
	require.NoError(s.t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(s.t, err)
	require.Less(s.t, response.StatusCode, 300, "%s: %s", route, text)
}

// startWithSteps enqueues and leases a job of a new task, with the session's name as its id. It returns the job's
// reference, the popped message, and the members that identify its lease.
func (s session) startWithSteps() (reference, message string, lease object) {
	s.post("resources/queues/" + s.name + "/definition")
	reference = s.reference(s.run(0, "job enqueue Q --id Q -o table"))
	message = s.run(0, "pop Q --lease 1h -o ndjson")
	var popped object
	require.NoError(s.t, json.Unmarshal([]byte(message), &popped))
	return reference, message, object{"partitionId": popped["partitionId"], "offset": 0, "leaseId": popped["leaseId"]}
}

func TestJobJournalAndChildren(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		parent, _, lease := s.startWithSteps()
		require.JSONEq(t, `{"entries": []}`, s.run(0, "job journal Q -o json"))
		long := strings.Repeat("x", 500)
		s.post("journal/record", lease, object{"name": "render", "value": long})
		s.post("journal/record", lease, object{"name": "charge\u202e", "error": "declined\x1b[2J\nagain"})
		s.post("resources/queues/" + s.name + "-pack/definition")
		s.post("journal/spawn", lease, object{"name": "pack", "queue": s.name + "-pack", "position": 0, "last": true,
			"jobs": []object{{"payload": 1}, {"payload": 2}, {"payload": 3}}})
		s.pipe(0, s.run(0, "pop Q-pack --batch 1 -o ndjson"), "ack -")
		s.pipe(0, s.run(0, "pop Q-pack --batch 1 -o ndjson"), "ack - --status dlq --error damaged")
		require.Eventually(t, func() bool {
			return strings.Contains(s.run(0, "job journal -o table", parent), "3 jobs of "+s.name+"-pack: 1 completed, 1 failed, 1 unfinished")
		}, time.Minute, 200*time.Millisecond)

		table := s.run(0, "job journal --queue Q --id Q -o table")
		require.Regexp(t, `^TIME .*\n\S+ +step +render +completed +"x+…\n\S+ +step +charge\\u202e +failed +declined\\u001b\[2J again\n\S+ +spawn +pack .*\n\z`, table)
		first := s.run(0, "job journal Q --limit 1 -o ndjson")
		require.Contains(t, first, long)
		require.NotContains(t, first, "charge")
		rest := s.run(0, "job journal Q -o table --after", regexp.MustCompile(`--after (\S+)`).FindStringSubmatch(first)[1])
		require.Regexp(t, `^TIME .*\n.* charge.*\n.* pack .*\n\z`, rest)

		require.Regexp(t, `^INDEX .*\n0 .*\n1 .*\n2 .*\n\z`, s.run(0, "job children Q pack -o table"))
		require.Regexp(t, `^INDEX .*\n0 .*\n1 .*\n.*continue with --after`, s.run(0, "job children Q pack --limit 2 -o table"))
		failed := regexp.MustCompile(`^INDEX .*\n\d +dead_letter +damaged +(\S+)\n\z`).FindStringSubmatch(s.run(0, "job children --queue Q --id Q pack --failed -o table"))
		require.NotNil(t, failed)
		named := regexp.MustCompile(`parent: +(\S+)`).FindStringSubmatch(s.run(0, "job status -o table", failed[1]))
		require.NotNil(t, named)
		require.Equal(t, table, s.run(0, "job journal -o table", named[1]))

		require.Contains(t, s.run(4, "job children Q missing"), "missing")
		require.Contains(t, s.run(1, "job children Q"), "NAME")
		require.Contains(t, s.run(1, "job journal Q --limit 0"), "--limit")
		require.Contains(t, s.run(1, "job journal Q --after nonsense"), "after")
		s.run(4, "job journal --queue Q --id missing")
	})
}

func TestJobJournalShowsHowWaitsHaveEnded(t *testing.T) {
	eachBackend(t, func(s session) {
		_, message, lease := s.startWithSteps()
		s.post("journal/spawn", lease, object{"name": "none", "queue": s.name, "position": 0, "last": true, "jobs": []object{}})
		s.post("journal/await", lease, object{"kind": "child_wait", "name": "none"})
		s.post("journal/await", lease, object{"kind": "signal_wait", "name": "approved"})
		s.pipe(0, message, "ack - --status retry --retry-after 1h")
		require.Regexp(s.t, `child_wait +none +completed +0 completed, 0 failed or canceled\n.* approved +waiting`, s.run(0, "job journal Q -o table"))
		s.run(0, "job cancel Q")
		require.Regexp(s.t, `approved +interrupted`, s.run(0, "job journal Q -o table"))
	})
}

func TestJobJournalShowsTheBranchOfAPatch(t *testing.T) {
	eachBackend(t, func(s session) {
		_, _, lease := s.startWithSteps()
		s.post("journal/record", lease, object{"name": "charge", "call": 1})
		s.post("journal/await", lease, object{"kind": "patch", "name": "fraud", "call": 1})
		s.post("journal/await", lease, object{"kind": "patch", "name": "mail", "call": 2})
		require.Regexp(s.t, `patch +fraud +completed +keeps the old branch\n.* charge .*\n.*patch +mail +completed +takes the new branch`, s.run(0, "job journal Q -o table"))
	})
}

func TestJobSignal(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		reference, message, lease := s.startWithSteps()
		s.post("journal/await", lease, object{"kind": "signal_wait", "name": "approved", "until": "2100-01-02T03:04:05Z"})
		s.pipe(0, message, "ack - --status retry --retry-after 1h")
		require.Regexp(t, `waits for: +signal "approved" until 2100-01-02T03:04:05Z\n`, s.run(0, "job status Q -o table"))

		require.Contains(t, s.run(1, "job signal Q approved yes"), "VALUE must be one JSON value")
		require.Contains(t, s.run(1, "job signal Q"), "NAME")
		require.Contains(t, s.run(1, "job signal Q", ""), "NAME is empty")
		require.Contains(t, s.run(1, "job signal --queue Q --id Q approved", ""), "VALUE is empty")
		require.Contains(t, s.run(1, "job signal Q", "a\x1bb"), "name")
		s.run(4, "job signal --queue Q --id missing approved")

		const value = `{"by":"<ada>","limit":9007199254740993}`
		require.JSONEq(t, `{"duplicate": false}`, s.run(0, "job signal -o json", reference, "approved", value))
		require.Contains(t, s.run(0, "job signal --queue Q --id Q approved 2 -o table"), "duplicate")
		require.Contains(t, s.run(0, "job journal Q -o ndjson"), `"value":`+value)

		s.pipe(0, s.run(0, "pop Q --wait 1m -o ndjson"), "ack -")
		require.Contains(t, s.run(1, "job signal Q late"), "completed")
	})
}

func TestJobRedriveRewinds(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		_, message, lease := s.startWithSteps()
		for _, name := range []string{"quote", "hotel", "undo"} {
			s.post("journal/record", lease, object{"name": name})
		}
		require.Contains(t, s.run(1, "job redrive Q"), "only a dead letter")
		s.pipe(0, message, "ack - --status dlq")
		require.Contains(t, s.run(1, "job redrive Q --from-step car"), `no step, wait or spawn "car"`)
		require.Contains(t, s.run(1, "job redrive Q --error x"), "apply to many jobs")
		const entries = `^EFFECT .*\nkept .* quote .*\nforgotten .* hotel .*\nforgotten .* undo .*\n`
		require.Regexp(t, entries+"nothing was changed", s.run(0, "job redrive Q --from-step hotel --dry-run -o table"))
		require.Regexp(t, entries+"the job is redriven", s.run(0, "job redrive --queue Q --id Q --from-step hotel -o table"))
		require.NotContains(t, s.run(0, "job journal Q -o table"), "hotel")
	})
}

func TestRedriveByFiltersRewinds(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		_, message, lease := s.startWithSteps()
		s.post("journal/record", lease, object{"name": "hotel"})
		s.post("journal/record", lease, object{"name": "car", "error": "sold out"})
		s.post("journal/record", lease, object{"name": "undo"})
		s.pipe(0, message, "ack - --status dlq --error", "StepFailed: sold out (later steps have run, so a redrive needs from_step)")
		require.Contains(t, s.run(0, "job redrive --task Q --dry-run"), "leaves out 1 matching job: those that would fail again")
		for _, redrive := range []string{"job redrive --task Q --yes", "dlq redrive Q --yes", "dlq redrive Q --yes --include-caught"} {
			require.Contains(t, s.run(1, redrive), "it would fail again")
		}
		require.Contains(t, s.run(1, "job redrive --task Q --from-step bus --yes"), `no step, wait or spawn "bus"`)
		require.Contains(t, s.run(1, "job redrive --task Q --yes --from-step", ""), "--from-step is empty")
		require.Contains(t, s.run(0, "job redrive --task Q --from-step hotel --yes -o table"), "1 job redriven")
		require.NotContains(t, s.run(0, "job journal Q -o table"), "hotel")
	})
}

func TestJobCancelWaitsForTheHookUnlessForced(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		s.post("resources/queues/" + s.name + ".on_cancel/definition")
		s.post("resources/queues/"+s.name+"/definition", object{"jobs": object{"onCancel": true}})
		for _, id := range []string{"alone", "matched"} {
			s.run(0, "job enqueue Q --id", id)
			s.pipe(0, s.run(0, "pop Q -o ndjson"), "ack - --status dlq")
		}
		s.run(4, "job cancel --task Q --yes")
		require.Regexp(t, `state: +canceling`, s.run(0, "job cancel --queue Q --id alone -o table"))
		require.Contains(t, s.run(0, "job cancel --task Q --state dead_letter --yes -o table"), "1 job canceled, 1 of them still canceling")
		for range 2 {
			s.run(0, "pop Q.on_cancel --batch 1 --lease 1h --wait 1m")
		}
		require.Regexp(t, `why: +.*hook.*\nhook: +\S+`, s.run(0, "job status --queue Q --id alone -o table"))

		require.Contains(t, s.run(1, "job cancel --task Q --force --yes"), "--force applies to one job")
		s.run(0, "job cancel --queue Q --id alone --force")
		require.Eventually(t, func() bool {
			return strings.Count(s.run(0, "job list --task Q.on_cancel -o json"), `"canceling"`) == 1
		}, time.Minute, 100*time.Millisecond, "the job of one hook is interrupted")
	})
}

func TestRedriveLeavesOutCaughtChildren(t *testing.T) {
	eachBackend(t, func(s session) {
		_, _, lease := s.startWithSteps()
		for name, redrive := range map[string]string{"car": "job redrive --task Q-car --yes", "bus": "dlq redrive Q-bus --yes"} {
			s.post("resources/queues/" + s.name + "-" + name + "/definition")
			s.post("journal/spawn", lease, object{"name": name, "queue": s.name + "-" + name, "position": 0, "last": true, "jobs": []object{{"payload": 1}}})
			s.post("journal/await", lease, object{"kind": "child_wait", "name": name, "timeoutMs": 0})
			s.pipe(0, s.run(0, "pop Q-"+name+" -o ndjson"), "ack - --status dlq")
			require.Contains(s.t, s.run(1, redrive), "its parent has continued without it")
			s.run(0, redrive+" --include-caught")
			s.run(4, redrive)
		}
	})
}

func TestJobRetryLeavesAWaitUnchanged(t *testing.T) {
	eachBackend(t, func(s session) {
		_, message, lease := s.startWithSteps()
		s.post("journal/await", lease, object{"kind": "signal_wait", "name": "approved"})
		s.pipe(0, message, "ack - --status retry --retry-after 1h")
		require.Contains(s.t, s.run(4, "job retry Q"), `unchanged, because it waits for signal "approved"`)
		require.Contains(s.t, s.run(0, "job retry --task Q --yes -o table"), "0 jobs made ready")
	})
}

// Postpone counts no attempt, so the job is pending after its retry, like one that had nothing to retry.
func TestJobRetryEndsAPostponement(t *testing.T) {
	eachBackend(t, func(s session) {
		_, _, lease := s.startWithSteps()
		s.post("ack", object{"partitionId": lease["partitionId"], "leaseId": lease["leaseId"], "transactionId": s.name,
			"status": "unstarted", "retryAfterMs": 3_600_000})
		require.Regexp(s.t, `state: +postponed`, s.run(0, "job status Q -o table"))
		s.run(0, "job retry Q")
		s.run(0, "pop Q")
	})
}
