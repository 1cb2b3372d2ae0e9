package cli

import (
	"crypto/rand"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/cmd/internal/term"
)

func TestManifestIsRead(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"documents":    "# ours\nqueue: a\nnamespace: shop\noptions:\n  leaseTime: 30\n  retentionEnabled: true\n  cleanupPolicy: 'compact,delete'\n  ttl: null\n---\n---\nqueue: b\nmode: replace\n",
		"units":        "queue: a\nnamespace: shop\noptions: {lease_time: 30s, retention-enabled: yes, cleanupPolicy: 'Compact, Delete', TTL: ~}\n---\nqueue: b",
		"leading zero": "queue: a\nnamespace: shop\noptions: {leaseTime: 030, retentionEnabled: 'true', cleanupPolicy: 'compact,delete', ttl: ~}\n---\nqueue: b",
		"a list":       "- &a\n  queue: a\n  options: &o {leaseTime: 30, retentionEnabled: true, cleanupPolicy: 'compact,delete', ttl: ~, namespace: shop}\n- queue: b\n",
		"aliases":      "- queue: a\n  namespace: &n shop\n  options:\n    <<: {leaseTime: 30, retentionEnabled: true}\n    cleanupPolicy: compact,delete\n    ttl:\n- {queue: b, options: }\n",
		"json": "[{\"queue\":\"a\",\"namespace\":\"shop\",\t\"options\":{\n\t\"leaseTime\":30,\"retentionEnabled\":true,\"cleanupPolicy\":\"compact,delete\",\"ttl\":null}}," +
			"{\"queue\":\"b\"}]",
	} {
		queues, err := readManifest("m", []byte(text))
		require.NoError(t, err, name)
		require.Len(t, queues, 2, name)
		for _, q := range queues {
			require.Equal(t, "replace", q.req.Mode, name)
		}
		options, err := json.Marshal(queues[0].req.Options)
		require.NoError(t, err)
		require.JSONEq(t, `{"namespace":"shop","leaseTime":30,"retentionEnabled":true,"cleanupPolicy":"compact,delete","ttl":null}`, string(options), name)
		require.Equal(t, "b", queues[1].req.Queue, name)
		require.Empty(t, queues[1].req.Options, name)
	}
}

func TestManifestErrors(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                                    "m names no queue",
		"---\n":                               "m names no queue",
		"a: [":                                "m: yaml: line 1",
		"7":                                   "m:1: want the fields of a queue, not the number 7",
		"- queue: a\n- b":                     `m:2: want the fields of a queue, not the text "b"`,
		"options: {}":                         "m:1: queue: the name is missing",
		"queue: 7":                            "m:1: queue: want text, not the number 7",
		"options: {}\nqueue: ''":              "m:2: queue: the name is missing",
		"- namespace: a\n  queue: \"x\\0y\"":  "m:2: queue: contains a control character",
		"{\"queue\":\n\"x\\u0000y\"}":         "m:2: queue: contains a control character",
		"queue: a\nnamespace: \"x\\0\"":       "m:2: namespace: contains a control character",
		"queue: a\noptions:\n  task: \"\\n\"": "m:3: options.task: contains a control character",
		"queue: " + strings.Repeat("é", 256):  "m:1: queue: longer than 255 characters",
		"queue: a\nqueue: b":                  `m:2: mapping key "queue" already defined at line 1`,
		"queue: a\noptions: {leaseTime: 1, lease_time: 2}":     "options.lease_time: also set in options, as leaseTime",
		"queue: a\noptions:\n\tttl: 1":                         "line 3 is indented with a tab",
		"queue:\u00a0a\ntask: b":                               "line 1 contains a no-break space",
		"queue: ~":                                             "m:1: queue: want text, not nothing",
		"queue: a\nnamspace: x":                                "m:2: namspace: unknown field; expected one of queue, namespace, task, options, schedules and mode",
		"queue: a\nmode: merge":                                "m:2: mode: a manifest is the whole configuration of its queues: want replace, not \"merge\"",
		"queue: a\ntask: 1\noptions: {task: b}":                "m:2: task: also set in options",
		"queue: a\noptions: []":                                "m:2: want the fields of options, not a list",
		"queue: a\noptions:\n  leasTime: 1":                    "m:3: options.leasTime: unknown option; did you mean leaseTime?",
		"queue: a\noptions:\n  leaseTime: 1 month":             `m:3: options.leaseTime: "1 month" is not a duration`,
		"queue: a\noptions:\n  leaseTime: 1.5":                 "m:3: options.leaseTime: \"1.5\" is not a duration",
		`{"queue":"a","options":{"ttl":""}}`:                   `m:1: options.ttl: "" is not a duration`,
		"queue: a\noptions:\n  retentionEnabled: maybe":        `m:3: options.retentionEnabled: "maybe" is neither true nor false`,
		"queue: a\noptions:\n  task: 7":                        "m:3: options.task: want text, not the number 7",
		"queue: a\noptions:\n  task: {a: 1}":                   "m:3: options.task: want text, not fields",
		"queue: a\noptions:\n  ttl: 99999999999999999999":      "m:3: options.ttl: \"99999999999999999999\" is not a duration",
		"queue: a\noptions:\n  ttl: 1\n  ttl: 2":               `m:4: mapping key "ttl" already defined at line 3`,
		"queue: a\n---\nqueue: b\n---\nqueue: a":               `m:5: queue: "a" is already defined at line 1`,
		"queue: a\noptions: {ttl: x}\nbogus: 1\n---\nqueue: 1": "m:2: options.ttl: \"x\" is not a duration like 30s, 15m or 7d; m:3: bogus: unknown field; expected one of queue, namespace, task, options, schedules and mode; m:5: queue: want text, not the number 1",
	} {
		_, err := readManifest("m", []byte(text))
		require.Error(t, err, text)
		require.Contains(t, client.ErrorLine(err, ""), want, text)
		require.Equal(t, term.ExitUser, term.ExitCode(err), text)
	}
}

func TestEveryValidJSONManifestIsRead(t *testing.T) {
	t.Parallel()
	const party = `{"queue":"party","namespace":"\ud83c\udf89","options":{"leaseTime":30.0}}` + "\n"
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(party)
	require.NoError(t, err)
	for text, namespace := range map[string]string{
		party: "🎉", wide: "🎉", "\ufeff\t" + party: "🎉", party + `{"queue":"b"}`: "🎉",
		`{"queue":"party","namespace":"a\/b","options":{"leaseTime":3e1}}`:                        "a/b",
		"{\"queue\"\n:\"party\",\"namespace\":\"a \u2028 b\",\"options\":{\"leaseTime\":30.000}}": "a \u2028 b",
		"queue: party\nnamespace: yaml\noptions: {leaseTime: 30.0}":                               "yaml",
		"{queue: party, namespace: flow, options: {leaseTime: 0.3e+2}}":                           "flow",
	} {
		queues, err := readManifest("m", []byte(text))
		require.NoError(t, err, text)
		require.Equal(t, map[string]json.RawMessage{"namespace": client.JSONText(namespace), "leaseTime": json.RawMessage("30")}, queues[0].req.Options, text)
	}
	for text, want := range map[string]string{
		"{\"queue\":\"a\",\n\"options\":{\"leaseTime\":30.5}}": `m.json:2: options.leaseTime: "30.5" is not`,
		"{\"queue\":\"a\",\n\"queue\":\"b\"}":                  `m.json:2: mapping key "queue" already defined at line 1`,
		"{\"queue\":\"\\ud83c\\udf89\"\n\"task\":\"b\"}":       "m.json:2: not JSON: ",
		"{\n\"queue\":\"\\ud83c\"}":                            "m.json:2: not JSON: ",
		`{"queue":"a","options":{"ttl":1e999999999}}`:          "m.json:1: options.ttl: ",
		"queue: a\noptions: {retryLimit: 1.000}":               `m.json:2: options.retryLimit: "1.000" is not`,
	} {
		_, err := readManifest("m.json", []byte(text))
		require.ErrorContains(t, err, want, text)
	}
}

func TestQueueApplyTakesOneManifest(t *testing.T) {
	t.Parallel()
	got := clitest.Call(t, "", "queue", "apply", "-f", "a", "-f", "b")
	require.Equal(t, term.ExitUser, got.Code)
	require.Contains(t, got.Err, "only one file is accepted")
}

// The output is identical over HTTP and SQL.
func TestQueueApply(t *testing.T) {
	t.Parallel()
	s := clitest.Shared(t)
	output := map[string]string{}
	for name, backend := range clitest.Backends(t, s) {
		suffix := "-" + rand.Text()[:8] // of one length, for the tables
		a, b, c := "apply-a"+suffix, "apply-b"+suffix, "apply-c"+suffix
		file := filepath.Join(t.TempDir(), "queues.yaml")
		record := ""
		apply := func(code int, manifest string, args ...string) clitest.Result {
			t.Helper()
			require.NoError(t, os.WriteFile(file, []byte(strings.NewReplacer("qa", a, "qb", b, "qc", c).Replace(manifest)), 0o600))
			got := clitest.Call(t, "", clitest.With(backend, append([]string{"queue", "apply", "-f", file, "-o", "table"}, args...)...)...)
			require.Equal(t, code, got.Code, "%s%s", got.Out, got.Err)
			record += strings.NewReplacer(suffix, "", file, "FILE").Replace(fmt.Sprintf("$ %v\n%s%s", args, got.Out, got.Err))
			return got
		}
		options := func(queue string) string {
			got := clitest.Call(t, "", clitest.With(backend, "queue", "show", queue)...)
			require.Equal(t, 0, got.Code, got.Err)
			var q queueInfo
			require.NoError(t, json.Unmarshal([]byte(got.Out), &q))
			return fmt.Sprintf("%s %s %s %s", q.Options["leaseTime"], q.Options["retryLimit"], string(q.Options["retentionMessages"]), q.Options["namespace"])
		}
		require.Equal(t, 0, clitest.Call(t, "", clitest.With(backend, "queue", "configure", a, "--retry-limit", "9")...).Code)
		two := "queue: qa\nnamespace: shop\noptions: {leaseTime: 30}\n---\nqueue: qb\n"

		got := apply(0, two, "--dry-run")
		require.Contains(t, got.Out, "would be changed")
		require.Contains(t, got.Out, "would be created")
		require.Equal(t, `300 9  ""`, options(a), "a dry run changes nothing")
		require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "queue", "show", b)...).Code)

		apply(0, two)
		require.Equal(t, `30 3  "shop"`, options(a), "what is not named goes back to its default")
		require.Equal(t, `300 3  ""`, options(b))
		got = apply(term.ExitNothing, two)
		require.Contains(t, got.Out, "unchanged")
		apply(term.ExitNothing, two, "--dry-run")

		// An error found locally or by the server changes no queue.
		apply(term.ExitUser, "queue: qa\n---\nqueue: qb\noptions: {leasetme: 1}")
		got = apply(term.ExitUser, "queue: qa\n---\nqueue: qc\n---\nqueue: qb\noptions: {groupIdleSeconds: 10}")
		require.Contains(t, got.Err, file+":5: configure ")
		require.Contains(t, got.Err, "groupIdleSeconds")
		require.Contains(t, got.Err, "; nothing was changed")
		require.Equal(t, `30 3  "shop"`, options(a))
		require.Equal(t, term.ExitUser, clitest.Call(t, "", clitest.With(backend, "queue", "show", c)...).Code)

		// Additional deletions require --yes.
		for range 2 { // a segment each
			require.Equal(t, 0, clitest.Call(t, `{"n":1}`, clitest.With(backend, "push", b)...).Code)
		}
		sizes := "queue: qb\noptions: {retentionEnabled: true, retentionMessages: 1}"
		got = apply(term.ExitUser, sizes)
		require.Contains(t, got.Err, "this change deletes 1 message by retention")
		require.Contains(t, apply(0, sizes, "--dry-run").Out, "the next sweep would delete 1 message (1 unread, ")
		require.Equal(t, `300 3  ""`, options(b))
		apply(0, sizes, "--yes")
		require.Equal(t, `300 3 1 ""`, options(b))

		// Standard input, and the form that scripts read.
		got = clitest.Call(t, `[{"queue":"`+a+`","options":{"leaseTime":31}},{"queue":"`+b+`","options":null}]`, clitest.With(backend, "queue", "apply", "-f", "-", "-o", "ndjson")...)
		require.Equal(t, 0, got.Code, got.Err)
		require.Equal(t, `{"queue":"`+a+`","result":"changed","dryRun":false,"changes":[{"option":"leaseTime","from":30,"to":31},{"option":"namespace","from":"shop","to":""}]}`+"\n"+
			`{"queue":"`+b+`","result":"changed","dryRun":false,"changes":[{"option":"retentionEnabled","from":true,"to":false},{"option":"retentionMessages","from":1,"to":null}]}`+"\n", got.Out)
		output[name] = record
	}
	require.Equal(t, output["sql"], output["http"])
	require.Equal(t, term.ExitUser, clitest.Call(t, "", "queue", "apply").Code)
	require.Equal(t, term.ExitUser, clitest.Call(t, "", "queue", "apply", "-f", "no-such-file").Code)
}

// A partial failure lists the queues that changed.
func TestQueueApplyThatFailsHalfway(t *testing.T) {
	t.Parallel()
	dsn, conn := ownDatabase(t, "apply_halfway")
	require.Equal(t, 0, clitest.Call(t, "", "migrate", "up", "--dsn", dsn).Code)
	execAll(t, conn, `CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			IF NEW.name = 'b' AND NEW.lease_time = 30 AND (SELECT count(*) FROM queen.queues) > 1 THEN RAISE 'not now'; END IF;
			RETURN NEW;
		END $$`, `CREATE TRIGGER fail BEFORE UPDATE ON queen.queues FOR EACH ROW EXECUTE FUNCTION fail()`)
	manifest := "queue: a\n---\nqueue: b\noptions: {leaseTime: 30}\n---\nqueue: c\n"
	got := clitest.Call(t, manifest, "queue", "apply", "-f", "-", "--dsn", dsn)
	require.Equal(t, term.ExitServer, got.Code, got.Err)
	require.Empty(t, got.Out)
	require.Contains(t, got.Err, "standard input:3: configure \"b\": ")
	require.Contains(t, got.Err, `; changed before that: "a"; not tried: "c"; run the command again to continue`)
	execAll(t, conn, `DROP TRIGGER fail ON queen.queues`)
	got = clitest.Call(t, manifest, "queue", "apply", "-f", "-", "--dsn", dsn, "-o", "ndjson")
	require.Equal(t, 0, got.Code, got.Err)
	require.Contains(t, got.Out, `{"queue":"a","result":"unchanged"`)
	require.Contains(t, got.Out, `{"queue":"c","result":"created"`)
}

func TestExportHasTheOptionsThatCannotBeReset(t *testing.T) {
	eachBackend(t, func(s session) {
		s.run(0, "queue configure Q-topic --set numberedPartitions=3 --set encryptionEnabled=true --set leaseTime=7")
		s.run(0, "queue configure Q --set encryptionEnabled=true --set feedQueue="+s.name+"-topic")
		require.JSONEq(s.t, `{"queue": "`+s.name+`-topic", "options": {"numberedPartitions": 3, "encryptionEnabled": true, "leaseTime": 7}}`,
			s.run(0, "queue export Q-topic -o ndjson"))
		manifest := s.run(0, "queue export Q Q-topic -o yaml")
		s.pipe(4, manifest, "queue apply -f -")
		copied := strings.ReplaceAll(manifest, s.name, s.name+"-copy")
		s.pipe(0, copied, "queue apply -f -")
		require.Equal(s.t, copied, s.run(0, "queue export Q-copy Q-copy-topic -o yaml"))
	})
}
