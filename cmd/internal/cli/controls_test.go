package cli

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
)

// session runs commands against one backend. Q and G in a command stand for a queue and a group of its own.
type session struct {
	t       *testing.T
	backend []string
	name    string
}

func eachBackend(t *testing.T, test func(s session)) {
	t.Parallel()
	for name, backend := range clitest.Backends(t, clitest.Shared(t)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(session{t, backend, strings.ReplaceAll(t.Name(), "/", "-")})
		})
	}
}

func (s session) pipe(code int, stdin, command string, more ...string) string {
	s.t.Helper()
	args := strings.Fields(strings.NewReplacer(" Q", " "+s.name, " G", " g-"+s.name).Replace(command))
	got := clitest.Call(s.t, stdin, clitest.With(s.backend, append(args, more...)...)...)
	require.Equal(s.t, code, got.Code, "%s: %s%s", command, got.Out, got.Err)
	return got.Out + got.Err
}

func (s session) run(code int, command string, more ...string) string {
	s.t.Helper()
	return s.pipe(code, "", command, more...)
}

func TestHeadersInEveryCommand(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		const set, want = " --header a=b=c,d --header empty=", `"headers":{"a":"b=c,d","empty":""}`
		for flags, problem := range map[string]string{"a": "NAME=VALUE", "a=1 --header a=2": "twice", "=1": "empty"} {
			require.Contains(t, s.pipe(1, "1\n", "push Q --header "+flags), problem)
		}
		s.pipe(0, `{"id": "one", "n":  1.50}`+"\n", "push Q --id-key id"+set)
		s.pipe(0, "2\n", "push Q")
		popped := s.run(0, "pop Q --batch 2 -o ndjson")
		first, second, _ := strings.Cut(popped, "\n")
		require.Contains(t, first, want)
		require.NotContains(t, second, `"headers"`)

		s.pipe(0, popped, "push Q-copy --payload-key data --headers-key headers")
		copied := session{t, []string{"--dsn", clitest.Shared(t).DSN(t)}, s.name}.run(0, "tail Q-copy")
		require.Contains(t, copied, want+`,"data":{"id": "one", "n":  1.50}}`)
		require.Equal(t, 1, strings.Count(copied, `"headers"`))
		require.Contains(t, s.pipe(0, popped, "push Q-copy --headers-key header"), "no record had a value")

		s.pipe(0, first, "ack - --status dlq")
		_, partition, _ := strings.Cut(first, `"partitionId":"`)
		s.run(0, "timer schedule Q 1 --in 1h --key k"+set)
		for _, command := range []string{"message list Q", "message show " + partition[:36] + " one", "dlq list Q", "timer show Q k"} {
			require.Contains(t, s.run(0, command+" -o ndjson"), want, command)
			require.Regexp(t, `a(=| +)b=c,d`, s.run(0, command+" -o table"), command)
		}
	})
}

func TestPauseAndLimitCommands(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		const pop = "pop Q --group G --from earliest --batch 10 --auto-ack -o ndjson"
		s.run(1, "group pause G Q")
		s.run(1, "queue pause Q")
		s.pipe(0, "1\n2\n3\n4\n5\n", "push Q")
		require.Contains(t, s.run(0, "group pause G Q"), "has never popped")
		require.Contains(t, s.run(4, pop), "(paused)")
		require.Regexp(t, s.name+` +Paused`, s.run(0, "group list -o table"))
		require.Regexp(t, `CONTROLS\n\S+ +paused`, s.run(0, "group show G -o table"))

		s.run(0, "queue pause Q")
		require.Contains(t, s.run(0, "queue resume Q -o table"), "these groups stay paused: g-"+s.name)
		s.run(0, "queue pause Q")
		require.Contains(t, s.run(0, "group resume G Q"), "the whole queue is still paused")
		require.Contains(t, s.run(4, pop), "(queue paused)")
		require.Contains(t, s.run(0, "queue list -o table"), s.name+" (paused)")
		require.Contains(t, s.run(0, "top --once -o table"), s.name+" (paused)")
		require.Contains(t, s.run(0, "queue show Q -o table"), "paused since")
		s.run(0, "queue resume Q")

		for _, flag := range []string{"--rate 10", "--rate 0/s", "--rate 1/500ms", "--rate 1/soon", "--max-concurrency 0", "--max-concurrency=", "--max-concurrency 4294967297"} {
			require.Regexp(t, "--(rate|max-concurrency): ", s.run(1, "group limit G Q "+flag))
		}
		require.Contains(t, s.run(1, "group limit G Q --max-concurrency 2000000"), "maxConcurrency")
		require.NotContains(t, s.run(0, "group limit G Q --rate 2/hour"), "warning")
		s.run(0, "group limit G Q --max-concurrency 3")
		require.Contains(t, s.run(0, "group limit G Q -o table"), "max concurrency 3, rate 2/1h")
		require.Equal(t, 2, strings.Count(s.run(0, pop), "\n"))
		require.Regexp(t, s.name+` +Limited`, s.run(0, "top --once -o table"))
		require.Contains(t, s.run(0, "group limit G Q --rate none --max-concurrency NONE -o table"), "not paused, no limits")
		require.Equal(t, 3, strings.Count(s.run(0, pop), "\n"))
	})
}

func TestDeadLetterABlockingMessageAndRedriveItToItsGroup(t *testing.T) {
	eachBackend(t, func(s session) {
		t := s.t
		const other = "pop Q --group G-other --from earliest --batch 10 --partitions 0 --auto-ack -o ndjson"
		for _, partition := range []string{"a", "b"} {
			s.pipe(0, `"first"`+"\n"+`"second"`+"\n", "push Q --id-key $ --partition "+partition)
			s.pipe(0, s.run(0, "pop Q --group G --from earliest -o ndjson --partition "+partition), "ack - --status failed --error declined")
		}
		s.run(0, other)
		require.Regexp(t, `(?s)LAST ERROR.*offset 0: declined`, s.run(0, "group show G -o table"))
		require.Contains(t, s.run(1, "group dead-letter G Q --yes"), "choose one with --partition: a, b")
		require.Contains(t, s.run(1, "group dead-letter G Q --partition a"), "(last error: declined); use --yes")
		require.Contains(t, s.run(1, "group dead-letter G Q --partition a --offset 1 --yes"), "has offset 0, not 1")
		require.Contains(t, s.run(1, "group dead-letter G Q --partition c --yes"), `no partition "c"`)
		s.run(0, "group dead-letter G Q --partition a --dry-run --yes")
		require.Empty(t, s.run(0, "dlq list Q -o ndjson"))
		s.run(0, "group dead-letter G Q --partition a --yes --reason deleted")
		require.Contains(t, s.run(4, "group dead-letter G Q --partition a --yes"), "--offset 1 selects it anyway")
		letter := s.run(0, "dlq list Q -o ndjson")
		require.Contains(t, letter, "deleted; last error: declined")
		s.run(0, "group dead-letter G Q --yes")
		s.run(4, "group dead-letter G Q --yes")
		s.run(0, "group dead-letter G Q --partition b --offset 1 --yes")

		s.run(0, "dlq replay", letter[len(`{"id":"`):][:36])
		_, partitionID, _ := strings.Cut(s.run(0, "dlq list Q -o ndjson"), `"partitionId":"`)
		s.run(0, "message retry", partitionID[:36], "first")
		s.run(0, "dlq redrive Q --only-group --yes")
		s.run(4, other)
		again := s.run(0, "pop Q --group G --batch 10 --partitions 0 -o ndjson")
		require.Equal(t, 2, strings.Count(again, `"regent-original-transaction-id":"first"`))
		require.Equal(t, 1, strings.Count(again, `"regent-original-transaction-id":"second"`))
	})
}

func TestRedriveToAllGroups(t *testing.T) {
	eachBackend(t, func(s session) {
		const other = "pop Q --group other --from earliest --batch 9 --auto-ack -o ndjson"
		s.pipe(0, "1\n2\n3\n", "push Q")
		s.run(0, other)
		for range 3 {
			s.pipe(0, s.run(0, "pop Q --group G --from earliest --batch 1 -o ndjson"), "ack - --status dlq")
		}
		s.run(0, "group delete G --yes")
		var letters [2]struct{ ID, PartitionID, TransactionID string }
		listed := json.NewDecoder(strings.NewReader(s.run(0, "dlq list Q -o ndjson")))
		for i := range letters {
			require.NoError(s.t, listed.Decode(&letters[i]))
		}
		require.Contains(s.t, s.run(1, "dlq redrive Q --yes"), "--all-groups")
		require.Contains(s.t, s.run(1, "dlq redrive Q --yes --all-groups --only-group"), "all-groups")
		s.run(0, "dlq replay --all-groups", letters[0].ID)
		s.run(0, "message retry --all-groups", letters[1].PartitionID, letters[1].TransactionID)
		s.run(0, "dlq redrive Q --all-groups --yes")
		require.Equal(s.t, 3, strings.Count(s.run(0, other), "\n"))
	})
}

func TestDeadLetterSkipsNoEarlierMessage(t *testing.T) {
	eachBackend(t, func(s session) {
		const pop = "pop Q --batch 3 -o ndjson"
		s.pipe(0, "1\n2\n3\n", "push Q")
		s.pipe(0, strings.Split(s.run(0, pop), "\n")[2], "ack - --status failed")
		require.Contains(s.t, s.run(1, "group dead-letter __QUEUE_MODE__ Q --yes"), "completed its messages from offset 0")
		require.Equal(s.t, 3, strings.Count(s.run(0, pop), "\n"))
	})
}

func TestSpreadPartitionsInAManifest(t *testing.T) {
	eachBackend(t, func(s session) {
		s.pipe(0, "queue: "+s.name+"\noptions: {spreadPartitions: 4}\n", "queue apply -f -")
		require.Contains(s.t, s.run(0, "queue export Q"), "spreadPartitions")
		file := clitest.WriteFile(s.t, clitest.Numbered(100, 1))
		require.Contains(s.t, s.run(0, "push Q -o ndjson", file), `"queued":100,`)
		require.Contains(s.t, s.run(0, "push Q -o ndjson", file), `"duplicates":100,`)
		all := session{s.t, []string{"--dsn", clitest.Shared(s.t).DSN(s.t)}, s.name}.run(0, "tail Q --from earliest")
		require.Equal(s.t, 100, strings.Count(all, `"partition":"Default-`))
	})
}

func TestManifestCreatesAFeedAndItsTarget(t *testing.T) {
	eachBackend(t, func(s session) {
		manifest := fmt.Sprintf("queue: %[1]s\noptions: {feedQueue: %[1]s-topic}\n---\nqueue: %[1]s-topic\noptions: {numberedPartitions: 2}\n", s.name)
		require.Contains(s.t, s.pipe(0, manifest, "queue apply -f - --dry-run"), "feedQueue")
		s.pipe(0, manifest, "queue apply -f -")
		s.pipe(4, manifest, "queue apply -f -")
		require.Contains(s.t, s.run(0, "queue export Q"), s.name+"-topic")
		require.Contains(s.t, s.run(1, "queue delete --yes", s.name+"-topic"), "is the feedQueue of")
	})
}
