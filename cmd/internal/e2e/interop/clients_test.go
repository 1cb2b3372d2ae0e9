package interop

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
)

// client runs one of two commands, after logging in with an API key.
//
//	produce TOPIC        creates the topic with max.message.bytes=1900, prints its number of partitions as the broker
//	                     describes it, and sends the lines "CODEC KEY VALUE" of its input
//	consume TOPIC COUNT  prints lines "PARTITION OFFSET KEY VALUE" as a member of the group TOPIC, and commits
//
// All but kcat and platformatic also have the command "transact TOPIC", which answers each of these lines with "ok" or an
// error. TOPIC is also the transactional id and the group.
//
//	begin VALUE OFFSET  begins a transaction, sends a record to partition 0, and adds an offset for partition 1
//	commit, abort       end it
//	restart             replaces the producer of kafkajs
type client func(input string, args ...string) string

var allCodecs = []string{"none", "gzip", "snappy", "lz4", "zstd"}

func testClients(t *testing.T, r *installation) {
	program := func(t *testing.T, address string, codecs []string, command ...string) {
		testClient(t, r, codecs, r.program(t, address, command...))
		topic := path.Base(t.Name()) + "-transactions"
		testClientTransactions(t, r, topic, start(t, r.clientEnv(address), append(command, "transact", topic)...))
	}
	t.Run("confluent-kafka", func(t *testing.T) { program(t, r.tls, allCodecs, peers+"/python/bin/python", "testdata/client.py") })
	t.Run("kafkajs", func(t *testing.T) { program(t, r.sasl, allCodecs[:2], "node", "testdata/client.mjs") })
	t.Run("platformatic", func(t *testing.T) {
		testClient(t, r, allCodecs[:4], r.program(t, r.sasl, "node", "testdata/platformatic.mjs"))
	})
	t.Run("share consumer", func(t *testing.T) {
		out := r.program(t, r.tls, peers+"/python/bin/python", "testdata/client.py")("", "share", "share")
		require.Contains(t, out, "ShareGroupHeartbeat fatal error")
	})
	t.Run("java", func(t *testing.T) { program(t, r.tls, allCodecs, compile(t, "Client")...) })
}

func (r *installation) clientEnv(address string) []string {
	return []string{"BROKER=" + address, "API_KEY=" + r.key, "CERTIFICATE=" + r.certificate, "NODE_PATH=" + peers + "/node_modules"}
}

func (r *installation) program(t *testing.T, address string, command ...string) client {
	return func(input string, args ...string) string {
		return run(t, input, r.clientEnv(address), slices.Concat(command, args)...)
	}
}

func kcat(t *testing.T, r *installation) client {
	call := func(input string, args ...string) string {
		return run(t, input, nil, append([]string{"kcat", "-b", r.sasl, "-X", "security.protocol=SASL_PLAINTEXT",
			"-X", "sasl.mechanism=PLAIN", "-X", "sasl.username=any", "-X", "sasl.password=" + r.key}, args...)...)
	}
	return func(input string, args ...string) string {
		topic := args[1]
		if args[0] == "consume" {
			return call("", "-G", topic, "-X", "auto.offset.reset=earliest", "-c", args[2], "-f", `%p %o %k %s\n`, topic)
		}
		_, err := r.admin.CreateTopic(t.Context(), 5, 1, map[string]*string{"max.message.bytes": new("1900")}, topic)
		require.NoError(t, err, "kcat cannot create a topic with settings")
		for _, codec := range allCodecs {
			var lines string
			for line := range strings.Lines(input) {
				if rest, found := strings.CutPrefix(line, codec+" "); found {
					lines += rest
				}
			}
			call(lines, "-P", "-t", topic, "-K", " ", "-z", codec, "-X", "enable.idempotence=true", "-X", "partitioner=murmur2_random")
		}
		return fmt.Sprintln(strings.Count(call("", "-L", "-t", topic), ", leader 0,"))
	}
}

func testClient(t *testing.T, r *installation, codecs []string, call client) {
	ctx, cancel := context.WithTimeout(t.Context(), 3*patience)
	defer cancel()
	topic := path.Base(t.Name())
	keys := []string{"a", "ab", "abc", "abcd", "customer-7", "customer-8", "Zürich", "東京"}
	want, input, count := map[string][]string{}, "", len(keys)*(len(codecs)+1)
	for _, codec := range codecs {
		// A client that silently does not compress exceeds the topic's max.message.bytes.
		value := fmt.Sprintf(`{"codec":%q,"padding":%q}`, codec, strings.Repeat("x", 2000))
		if codec == "none" {
			value = `{"total":42.50}`
		}
		for _, key := range keys {
			want[key], input = append(want[key], value), input+fmt.Sprintln(codec, key, value)
		}
	}
	require.Equal(t, "5\n", call(input, "produce", topic), "the number of partitions")

	conn, err := pgx.Connect(ctx, r.dsn)
	require.NoError(t, err)
	defer conn.Close(ctx)
	for _, end := range []string{"ROLLBACK", "COMMIT"} {
		var batch pgx.Batch
		batch.Queue("BEGIN")
		batch.Queue("SELECT queen.push_v1($1, to_json($2::text), p_key => k) FROM unnest($3::text[]) k", topic, end, keys)
		batch.Queue(end)
		require.NoError(t, conn.SendBatch(ctx, &batch).Close())
	}
	for _, key := range keys {
		want[key] = append(want[key], `"COMMIT"`)
	}

	got, partitions, ends := map[string][]string{}, map[string]int32{}, map[int32]int64{}
	for line := range strings.Lines(call("", "consume", topic, fmt.Sprint(count))) {
		var partition int32
		var offset int64
		var key, value string
		_, err := fmt.Sscan(line, &partition, &offset, &key, &value)
		require.NoError(t, err, line)
		if got[key] == nil {
			partitions[key] = partition
		}
		require.Equal(t, partitions[key], partition, "SQL and the client choose the same partition for %s", key)
		require.Equal(t, ends[partition], offset)
		got[key], ends[partition] = append(got[key], value), offset+1
	}
	require.Equal(t, want, got, "what the client has consumed")
	committed, err := r.admin.FetchOffsets(ctx, topic)
	require.NoError(t, err)
	for partition, end := range ends {
		require.Equal(t, end, committed[topic][partition].At, "the committed offset of partition %d", partition)
	}

	native, err := regent.New(r.url)
	require.NoError(t, err)
	working, stop := context.WithCancel(ctx)
	defer stop()
	clear(got)
	require.NoError(t, regent.Consume(working, native, topic, regent.Consumer{Group: "worker"},
		func(_ context.Context, m regent.Message[json.RawMessage]) error {
			got[*m.Key] = append(got[*m.Key], string(m.Value))
			if count--; count == 0 {
				stop()
			}
			return nil
		}))
	require.Equal(t, want, got, "what a worker has handled")
}

func testClientTransactions(t *testing.T, r *installation, topic string, producer *process) {
	r.createTopic(t, topic, 2)
	r.write(t, topic, 1, "0", "1", "2", "3", "4")
	succeeds := func(lines ...string) {
		t.Helper()
		for _, line := range lines {
			require.Equal(t, "ok", producer.ask(line), line)
		}
	}
	has := func(offset int64, values ...string) {
		t.Helper()
		require.Equal(t, values, r.values(t, topic, 0))
		require.Equal(t, offset, r.committed(t, topic, topic)[1].At)
	}
	succeeds("begin a 1", "commit", "begin b 2")
	has(1, "a")
	succeeds("abort")
	has(1, "a")
	succeeds("begin c 3", "commit", "begin d 4")
	has(3, "a", "c")

	r.exec(t, "UPDATE queen.kafka_transactions SET timeline = timeline + 1 WHERE name = $1", topic)
	refusal := "UNKNOWN_PRODUCER_ID"
	if strings.HasPrefix(topic, "java") {
		refusal = "TransactionAbortableException" // Flink would discard the records after the other error
	}
	require.Contains(t, producer.ask("commit"), refusal)
	if strings.HasPrefix(topic, "kafkajs") {
		// kafkajs cannot abort after any commit that has failed.
		require.Contains(t, producer.ask("abort"), "Cannot continue to use transaction once ended")
		succeeds("restart")
	} else {
		succeeds("abort")
	}
	has(3, "a", "c")
	succeeds("begin e 5", "commit")
	has(5, "a", "c", "e")
}

// testExample runs the first example of the manual, and then looks its record up by time.
func testExample(t *testing.T, r *installation) {
	_, script, _ := strings.Cut(manual(t, "events/kafka.md"), "```sh\n")
	script, _, _ = strings.Cut(script, "```")
	env := []string{"REGENT_URL=" + r.url, "XDG_CONFIG_HOME=" + r.dir, "PATH=" + r.bin + ":" + os.Getenv("PATH")}
	out := run(t, "", env, "sh", "-ec", `cd "$0"; `+strings.ReplaceAll(script, "127.0.0.1:9092", r.open), r.dir)
	require.True(t, strings.HasSuffix(out, "\ncustomer-7 {\"total\": 42.50}\n"), out)

	var partition, stored int64
	_, err := fmt.Sscan(run(t, "", nil, "kcat", "-b", r.open, "-C", "-t", "events", "-e", "-f", "%p %T"), &partition, &stored)
	require.NoError(t, err)
	for at, offset := range map[int64]int{stored - 1: 0, stored: 0, stored + 1: -1} {
		out := run(t, "", nil, "kcat", "-b", r.open, "-Q", "-t", fmt.Sprintf("events:%d:%d", partition, at))
		require.Equal(t, fmt.Sprintf("events [%d] offset %d\n", partition, offset), out, "%d ms after the record", at-stored)
	}
}
