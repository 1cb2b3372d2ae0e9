package regentserver

import (
	"bytes"
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	osexec "os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
)

const (
	secret = "Secret-IBAN-DE89370400440532013000"
	// canary is stored as plaintext, to show that the search would find the secret.
	canary = "Canary-IBAN-GB29601613319268190000"
)

// encodings returns the texts of which one appears wherever a marker is stored, encoded or hashed.
func encodings(marker string) []string {
	forms := []string{marker}
	for shift := range 3 { // the characters that do not depend on the marker's neighbors
		aligned := marker[shift:]
		aligned = aligned[:len(aligned)/3*3]
		forms = append(forms, base64.StdEncoding.EncodeToString([]byte(aligned)), base64.URLEncoding.EncodeToString([]byte(aligned)))
	}
	for _, text := range []string{marker, strconv.Quote(marker)} {
		long, short := sha256.Sum256([]byte(text)), md5.Sum([]byte(text))
		forms = append(forms, string(long[:]), string(short[:]), hex.EncodeToString(long[:]), hex.EncodeToString(short[:]))
	}
	for _, form := range forms { // as PostgreSQL prints a bytea
		forms = append(forms, hex.EncodeToString([]byte(form)))
	}
	return forms
}

// search returns the surroundings of the first occurrence of each encoding of a marker.
func search(data []byte, marker string) (found []string) {
	for _, form := range encodings(marker) {
		if at := bytes.Index(data, []byte(form)); at >= 0 {
			found = append(found, string(data[max(at-600, 0):min(at+100, len(data))]))
		}
	}
	return found
}

func readFolder(t *testing.T, dir string) (all []byte) {
	require.NoError(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		data, err := os.ReadFile(path)
		all = append(all, data...)
		return err
	}))
	return all
}

// vault is an installation that logs all it can, and whose queues get the secret.
type vault struct {
	*testing.T
	ctx    context.Context
	server *Server
	client *regent.Client
	pool   *pgxpool.Pool
	log    *slog.Logger
	url    string
	spool  string
}

// The workers' own logs are not searched: they belong to the application, which has the plaintext.
func TestEncryptedPayloadsLeaveNoTrace(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "regent-leaks-") // the path of a socket must be short
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	postgres, err := embedded.Start(t.Context(), embedded.Options{DataDir: dir,
		Settings: map[string]string{"log_statement": "all", "log_parameter_max_length": "-1", "log_parameter_max_length_on_error": "-1"}})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, postgres.Stop(context.Background())) })
	dumper := filepath.Join(postgres.BinDir(), "pg_dump")
	if _, err := os.Stat(dumper); err != nil {
		prerequisite.Missing(t, "this PostgreSQL comes without pg_dump")
	}
	pool, err := pgxpool.New(t.Context(), postgres.DSN())
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	serverLog, spool := &apitest.LogBuffer{}, t.TempDir()
	log := slog.New(slog.NewTextHandler(serverLog, &slog.HandlerOptions{Level: slog.LevelDebug}))
	server := start(t, Options{DSN: postgres.DSN(), Migrate: true, Logger: log,
		Configure: func(c *api.Config) {
			c.EncryptionKey, c.BufferDir, c.BufferSkipOrdered = apitest.KeyA, spool, new(false)
		}})
	web := httptest.NewServer(server.Handler(""))
	t.Cleanup(web.Close)

	// The spool is last, because it pauses the pushes.
	for _, feature := range []func(*vault){useTasks, useSteps, useEmit, useEvents, useKafka, useStreams, useOwnTransaction, useServerWithoutKey, useSpool} {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		feature(&vault{t, ctx, server, server.Client(), pool, log, web.URL, spool})
		cancel()
	}
	push(t, server, "plain", canary)
	require.NoError(t, server.Close())

	dump, err := osexec.CommandContext(t.Context(), dumper, "--dbname="+postgres.DSN()).Output()
	require.NoError(t, err)
	postgresLog, err := os.ReadFile(postgres.LogPath())
	require.NoError(t, err)
	for place, data := range map[string][]byte{"the dump": dump, "PostgreSQL's log": postgresLog} {
		assert.NotEmpty(t, search(data, canary), "%s lacks what is not encrypted", place)
		assert.Empty(t, search(data, secret), "%s has the secret", place)
	}
	assert.NotEmpty(t, serverLog.String())
	assert.Empty(t, search([]byte(serverLog.String()), secret), "the server's log has the secret")
	assert.Empty(t, search(readFolder(t, spool), secret), "the spool has the secret")
}

func (v *vault) encrypt(queues ...string) {
	for _, queue := range queues {
		_, err := regent.NewQueue(v.client, queue).Configure(v.ctx, rest.ConfigureOptions{EncryptionEnabled: new(true)})
		require.NoError(v, err)
	}
}

// run calls a worker's function until stop is called.
func (v *vault) run(work func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(v.ctx)
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(v, work(ctx)) })
	return func() { cancel(); running.Wait() }
}

func (v *vault) work(tasks ...regent.AnyTask) (stop func()) {
	worker := regent.NewWorker(v.client)
	worker.NoSignals, worker.Logger = true, apitest.Log()
	for _, task := range tasks {
		worker.Add(task, regent.Consumer{})
	}
	return v.run(worker.Run)
}

// expect waits until handlers have seen the secret n times.
func (v *vault) expect(seen <-chan string, n int) {
	v.Helper()
	for i := range n {
		select {
		case text := <-seen:
			require.Contains(v, text, secret)
		case <-v.ctx.Done():
			v.Fatalf("only %d of %d values have arrived", i, n)
		}
	}
}

// call returns the body of a response, which must be successful.
func (v *vault) call(method, path, body string) string {
	v.Helper()
	request, err := http.NewRequestWithContext(v.ctx, method, v.url+path, strings.NewReader(body))
	require.NoError(v, err)
	response, err := http.DefaultClient.Do(request)
	require.NoError(v, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(v, err)
	require.Less(v, response.StatusCode, 300, "%s", text)
	return string(text)
}

func (v *vault) succeeds(_ any, err error) {
	v.Helper()
	require.NoError(v, err)
}

// unstorable is a result whose error quotes it.
type unstorable string

func (u unstorable) MarshalJSON() ([]byte, error) { return nil, errors.New(string(u)) }

// useTasks takes a job through an error, a panic, its hook and a redrive, and enqueues others in every way.
func useTasks(v *vault) {
	seen, failed := make(chan string, 100), make(chan string, 100)
	var repaired atomic.Bool
	task := regent.NewTaskWithOutput("charge", regent.TaskOptions[string]{RetryLimit: new(1), Backoff: time.Millisecond,
		OnFailure: func(ctx context.Context, f regent.Failure[string]) error {
			regent.SetProgress(ctx, f.Payload)
			failed <- f.Error
			return regent.RetryAfter(time.Hour, errors.New(f.Error))
		},
	}, func(ctx context.Context, m regent.Message[string]) (string, error) {
		regent.SetProgress(ctx, m.Value)
		if repaired.Load() {
			seen <- m.Value
			return m.Value, nil
		}
		if _, err := strconv.Atoi(m.Value); m.DeliveryAttempt == 1 {
			return "", err
		}
		panic(m.Value)
	})
	unique := regent.NewTaskWithOutput("receipt", regent.TaskOptions[string]{Unique: true},
		func(_ context.Context, m regent.Message[string]) (unstorable, error) { return unstorable(m.Value), nil })
	undecodable := regent.NewTask("due", regent.TaskOptions[time.Time]{}, func(context.Context, regent.Message[time.Time]) error { return nil })
	v.encrypt("charge", "receipt", "due")
	defer v.work(task, unique, undecodable)()

	job, err := task.Enqueue(v.ctx, v.client, secret)
	require.NoError(v, err)
	v.expect(failed, 1)
	require.Contains(v, v.call("GET", "/console/job?reference="+job.Reference(), ""), secret)
	repaired.Store(true)
	v.succeeds(regent.NewQueue(v.client, "charge").Redrive(v.ctx, regent.RedriveOptions{}))
	v.expect(seen, 1)
	output, err := job.Wait(v.ctx)
	require.NoError(v, err)
	require.Equal(v, secret, output)

	v.succeeds(task.EnqueueWith(v.ctx, v.client, secret, regent.EnqueueOptions{Delay: time.Millisecond, Expires: time.Hour, UniqueKey: secret}))
	v.succeeds(task.Debounce(v.ctx, v.client, "k", secret, regent.EnqueueOptions{Delay: time.Millisecond}))
	v.succeeds(task.EnqueueWith(v.ctx, v.client, secret, regent.EnqueueOptions{Delay: time.Hour}))
	v.useSchedule("charge")
	v.expect(seen, 3)

	receipt, err := unique.Enqueue(v.ctx, v.client, secret)
	require.NoError(v, err)
	v.awaitStatus(receipt.Reference(), secret)
	due, err := regent.Push(v.ctx, v.client, "due", regent.Item[string]{Value: secret})
	require.NoError(v, err)
	v.awaitStatus(due[0].Reference, "waiting for a worker")
}

func (v *vault) useSchedule(queue string) {
	schedules := regent.NewSchedules(v.client, queue)
	v.succeeds(schedules.Set(v.ctx, regent.Schedule{Name: "yearly", Cron: "@yearly", Value: secret}))
	v.succeeds(schedules.Fire(v.ctx, "yearly"))
}

// awaitStatus waits until the status of a job has a text.
func (v *vault) awaitStatus(reference, text string) {
	v.Helper()
	for !strings.Contains(v.call("GET", "/api/v1/jobs/"+reference, ""), text) {
		time.Sleep(20 * time.Millisecond)
	}
}

// useEmit emits the secret with and without steps, in a run that fails and in one that succeeds, and reads it.
func useEmit(v *vault) {
	emit := func(ctx context.Context, m regent.Message[string]) (int, error) {
		if err := regent.Emit(ctx, m.Value); err != nil || m.Attempt > 1 {
			return 0, err
		}
		return 0, errors.New("the first run fails")
	}
	plain := regent.NewTaskWithOutput("answer", regent.TaskOptions[string]{Backoff: time.Millisecond}, emit)
	withSteps := regent.NewTaskWithOutput("agent", regent.TaskOptions[string]{Steps: true, Backoff: time.Millisecond},
		func(ctx context.Context, m regent.Message[string]) (int, error) {
			return regent.Step(ctx, "answer", func(ctx context.Context) (int, error) { return emit(ctx, m) })
		})
	v.encrypt("answer", "agent")
	defer v.work(plain, withSteps)()
	for _, task := range []*regent.Task[string, int]{plain, withSteps} {
		job, err := task.Enqueue(v.ctx, v.client, secret)
		require.NoError(v, err)
		var last regent.EmittedItem
		for last, err = range job.Emitted(v.ctx, "") {
			require.NoError(v, err)
		}
		require.Equal(v, strconv.Quote(secret), string(last.Value))
	}
}

// useSteps records a result, a failure, a signal, and the results and failures of children.
func useSteps(v *vault) {
	child := func(name, result string) *regent.Task[string, string] {
		return regent.NewTaskWithOutput(name, regent.TaskOptions[string]{RetryLimit: new(0)}, func(_ context.Context, m regent.Message[string]) (string, error) {
			if m.Value == "fail" {
				return "", errors.New(result)
			}
			return result, nil
		})
	}
	encrypted, plain := child("page", secret), child("lookup", secret)
	careless := regent.NewTaskWithOutput("careless", regent.TaskOptions[string]{Steps: true}, func(ctx context.Context, m regent.Message[string]) (string, error) {
		_, err := plain.Spawn(ctx, "lookup", m.Value)
		return "", err
	})
	parent := regent.NewTaskWithOutput("order", regent.TaskOptions[string]{Steps: true}, func(ctx context.Context, m regent.Message[string]) ([]string, error) {
		result, err := regent.Step(ctx, "copy", func(context.Context) (string, error) { return m.Value, nil })
		if err != nil {
			return nil, err
		}
		_, failure := regent.Step(ctx, "parse", func(context.Context) (int, error) { return strconv.Atoi(m.Value) }, regent.StepRetryLimit(0))
		if err := regent.Sleep(ctx, "pause", time.Millisecond); err != nil {
			return nil, err
		}
		signal, err := regent.WaitForSignal[string](ctx, "approved", time.Hour)
		if err != nil {
			return nil, err
		}
		results := []string{result, fmt.Sprint(failure), signal}
		for i, payload := range []string{m.Value, "fail"} {
			spawned, err := encrypted.Spawn(ctx, fmt.Sprint("child", i), payload)
			if err != nil {
				return nil, err
			}
			output, err := spawned.Result(ctx, 0)
			if err == nil {
				results = append(results, output)
			} else if _, failed := errors.AsType[*regent.ChildFailedError](err); !failed {
				return nil, err
			}
		}
		return results, nil
	})
	v.encrypt("order", "page", "careless")
	defer v.work(parent, careless, encrypted, plain)()
	job, err := parent.Enqueue(v.ctx, v.client, secret)
	require.NoError(v, err)
	v.succeeds(job.SendSignal(v.ctx, "approved", secret))
	results, err := job.Wait(v.ctx)
	require.NoError(v, err)
	for _, result := range results {
		require.Contains(v, result, secret)
	}
	require.Contains(v, v.call("GET", "/api/v1/jobs/"+job.Reference()+"/children?name=child1", ""), `"error":"`+secret)

	refused, err := careless.Enqueue(v.ctx, v.client, secret)
	require.NoError(v, err)
	_, err = refused.Wait(v.ctx)
	require.ErrorContains(v, err, "regent queue configure lookup --encryption-enabled")
}

// useEvents publishes in every way, and has a handler and a client of Queen MQ's routes fail.
func useEvents(v *vault) {
	timers := regent.NewTimers(v.client, "payments")
	v.succeeds(timers.Schedule(v.ctx, regent.Timer{Key: "early", Delay: time.Hour, Value: canary}))
	_, err := regent.NewQueue(v.client, "payments").Configure(v.ctx, rest.ConfigureOptions{EncryptionEnabled: new(true)})
	require.ErrorContains(v, err, "plaintext timer")
	v.succeeds(timers.Cancel(v.ctx, "early"))
	v.encrypt("payments")
	seen := make(chan string, 100)
	defer v.run(func(ctx context.Context) error {
		return regent.Consume(ctx, v.client, "payments", regent.Consumer{Group: "billing", Backoff: time.Millisecond, Logger: apitest.Log()},
			func(_ context.Context, m regent.Message[string]) error {
				if m.DeliveryAttempt == 1 {
					return errors.New(m.Value)
				}
				seen <- m.Value
				return nil
			})
	})()
	v.succeeds(regent.Push(v.ctx, v.client, "payments", regent.Item[string]{Value: secret, Partition: "a"}))
	v.succeeds(timers.Schedule(v.ctx, regent.Timer{Key: "a", Partition: "b", Delay: time.Millisecond, Value: secret}))
	var transaction regent.Transaction
	transaction.Push("payments", regent.Item[any]{Value: secret, Partition: "c"})
	transaction.Schedule("payments", regent.Timer{Key: "b", Partition: "d", Delay: time.Millisecond, Value: secret})
	v.succeeds(v.client.Commit(v.ctx, &transaction))
	v.useSchedule("payments")
	v.expect(seen, 5)

	for path, body := range map[string]string{"/api/v1/ack": `{%s}`, "/api/v1/ack/batch": `{"acknowledgments":[{%s}]}`,
		"/api/v1/transaction": `{"operations":[{"type":"ack",%s}]}`} {
		v.call("POST", path, fmt.Sprintf(body, v.failNext("payments")))
	}
	require.Equal(v, 3, strings.Count(v.call("GET", "/api/v1/dlq?queue=payments", ""), `"errorMessage":"`+secret))
	require.Contains(v, v.call("GET", "/console/dead-letters?queue=payments", ""), secret)
	v.call("POST", "/api/v1/dlq/redrive", `{"queue":"payments","limit":1}`)
}

// failNext pops a message, and returns the members of an ack whose error quotes it.
func (v *vault) failNext(queue string) string {
	popped := apitest.ParseObject(v, v.call("GET", "/api/v1/pop/queue/"+queue, ""))["messages"].([]any)[0].(map[string]any)
	return fmt.Sprintf(`"partitionId":%q,"transactionId":%q,"leaseId":%q,"status":"dlq","error":%q`,
		popped["partitionId"], popped["transactionId"], popped["leaseId"], popped["data"])
}

func useKafka(v *vault) {
	v.call("POST", "/api/v1/configure", `{"queue":"topic","options":{"encryptionEnabled":true,"numberedPartitions":1}}`)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(v, err)
	go func() { _ = v.server.ServeKafka(listener) }() // until the server is closed
	client, err := kgo.NewClient(kgo.SeedBrokers(listener.Addr().String()), kgo.DefaultProduceTopic("topic"), kgo.ConsumeTopics("topic"))
	require.NoError(v, err)
	defer client.Close()
	require.NoError(v, client.ProduceSync(v.ctx, kgo.StringRecord(secret)).FirstErr())
	records := client.PollFetches(v.ctx).Records()
	require.Len(v, records, 1)
	require.Equal(v, secret, string(records[0].Value))
}

// useStreams fails once, and then copies an event into a stream's state and into another queue.
func useStreams(v *vault) {
	v.encrypt("readings", "totals")
	stream, err := regent.NewStream[string, string](v.ctx, v.client, "sum", "readings", regent.StreamOptions{Version: "1"})
	require.NoError(v, err)
	var failed atomic.Bool
	defer v.run(func(ctx context.Context) error {
		return stream.Run(ctx, regent.Consumer{Backoff: time.Millisecond, Logger: apitest.Log()}, func(_ context.Context, c *regent.Cycle[string, string]) error {
			if !failed.Swap(true) {
				return errors.New(c.Messages[0].Value)
			}
			c.Push("totals", regent.Item[any]{Value: "before: " + c.State["last"]})
			c.Put("last", c.Messages[0].Value)
			return nil
		})
	})()
	for _, want := range []string{`"before: "`, `"before: ` + secret} {
		v.succeeds(regent.Push(v.ctx, v.client, "readings", regent.Item[string]{Value: secret, Partition: "a"}))
		require.Contains(v, v.call("GET", "/api/v1/pop/queue/totals?wait=true&timeout=60000&autoAck=true", ""), want)
	}
}

// useOwnTransaction tries all that an application can send on its own connection, where nothing can be encrypted.
func useOwnTransaction(v *vault) {
	v.encrypt("ledger")
	task := regent.NewTask("ledger", regent.TaskOptions[string]{Steps: true, RetryLimit: new(0)}, func(ctx context.Context, m regent.Message[string]) error {
		_, err := regent.StepPgx(ctx, "book", v.pool, func(context.Context, pgx.Tx) (string, error) { return m.Value, nil })
		return err
	})
	job, err := task.Enqueue(v.ctx, v.client, secret)
	require.NoError(v, err)
	type within = *regent.DatabaseTransaction
	for _, send := range []func(within) (any, error){
		func(tx within) (any, error) { return task.Enqueue(v.ctx, tx, secret) },
		func(tx within) (any, error) { return tx.Push(v.ctx, "ledger", regent.Item[any]{Value: secret}) },
		func(tx within) (any, error) {
			return tx.Schedule(v.ctx, "ledger", regent.Timer{Key: "a", Delay: time.Hour, Value: secret})
		},
		func(tx within) (any, error) { return tx.SendSignal(v.ctx, job.Reference(), "go", secret) },
	} {
		require.ErrorContains(v, pgx.BeginFunc(v.ctx, v.pool, func(tx pgx.Tx) error {
			_, err := send(regent.WithinPgx(v.client, tx))
			return err
		}), "encrypted")
	}
	defer v.work(task)()
	v.awaitStatus(job.Reference(), "the queue is encrypted")
}

// useServerWithoutKey gives such a server a payload and an error, and lets a handler read through it.
func useServerWithoutKey(v *vault) {
	v.encrypt("mixed")
	v.succeeds(regent.Push(v.ctx, v.client, "mixed", regent.Item[string]{Value: secret}))
	keyless := start(v.T, Options{DSN: v.pool.Config().ConnString(), Logger: v.log, Configure: func(c *api.Config) { c.BufferDir = v.spool + "/keyless" }})
	web := httptest.NewServer(keyless.Handler(""))
	defer web.Close()
	response, err := http.Post(web.URL+"/api/v1/push", "application/json", strings.NewReader(apitest.Items(apitest.Item("mixed", "a", strconv.Quote(secret)))))
	require.NoError(v, err)
	require.NoError(v, response.Body.Close())
	require.Equal(v, http.StatusServiceUnavailable, response.StatusCode)

	ack := v.failNext("mixed")
	v.url = web.URL
	v.call("POST", "/api/v1/ack", "{"+ack+"}")
	stop := v.run(func(ctx context.Context) error {
		return regent.Consume(ctx, keyless.Client(), "mixed", regent.Consumer{Group: "g", Logger: apitest.Log()},
			func(context.Context, regent.Message[any]) error {
				return errors.New("the handler has received an envelope")
			})
	})
	for !strings.Contains(v.call("GET", "/api/v1/resources/queues/mixed/partitions?consumerGroup=g", ""), "decrypt") {
		time.Sleep(20 * time.Millisecond)
	}
	stop()
	require.NoError(v, keyless.Close())
}

// useSpool searches the spool while it holds a message, and lets the server replay it.
func useSpool(v *vault) {
	v.encrypt("spooled")
	v.call("POST", apitest.PushSwitch, `{"enabled":true}`)
	require.Contains(v, v.call("POST", "/api/v1/push", apitest.Items(apitest.Item("spooled", "a-readable-name", strconv.Quote(secret)))), "buffered")
	files := readFolder(v.T, v.spool)
	assert.Contains(v, string(files), "a-readable-name")
	assert.Empty(v, search(files, secret), "the spool has the secret")
	v.call("POST", apitest.PushSwitch, `{"enabled":false}`)
	require.Contains(v, v.call("GET", "/api/v1/pop/queue/spooled?wait=true&timeout=60000", ""), secret)
}
