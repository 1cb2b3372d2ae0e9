package integration

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

const workerPop = "leases=10&batch=100&unorderedBatch=1"

// encryptedTask returns a server with key A, and one on the same database with the given key.
func encryptedTask(t *testing.T, definition, otherKey string) (keyed, other *apitest.Server) {
	keyed = apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	keyed.Do("PUT", "/api/v1/resources/queues/q/definition", definition)
	keyed.SetEncryption("q", true)
	return keyed, apitest.NewServerOn(t, keyed.DB, apitest.WithKeys(otherKey, ""))
}

func statusOf(ts *apitest.Server, reference string) wire.Job {
	ts.T.Helper()
	return apitest.DecodeOK[wire.Job](ts.T, ts.Get("/api/v1/jobs/"+reference+"?explain=true"))
}

func awaitJobs(ts *apitest.Server, queue, query string) (got wire.PopResponse) {
	ts.T.Helper()
	return ts.Take(queue, query+"&wait=true&timeout=60000")
}

func TestAJobWaitsForAServerWithItsKey(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ definition, key, partition, pop string }{
		"no key":      {`{"retryLimit":0,"rateLimit":{"messages":1,"perSeconds":3600}}`, "", "Default", workerPop},
		"wrong key":   {`{"retryLimit":0,"maxConcurrency":1}`, apitest.KeyB, "Default", "batch=1"},
		"ordered":     {`{"retryLimit":0,"ordered":true,"partitionRate":{"messages":1,"perSeconds":3600}}`, "", "a", workerPop},
		"one run per": {`{"retryLimit":0,"ordered":true,"conflation":true}`, "", "a", workerPop + "&consumerGroup=tasks&conflation=true"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			keyed, other := encryptedTask(t, c.definition, c.key)
			job := keyed.PushOne("q", c.partition, `"secret"`).Reference
			for range 4 { // more often than a job may crash
				other.PopNothing("q", c.pop)
				status := statusOf(other, job)
				require.Equal(t, "no_key", status.Why.Cause)
				require.Contains(t, *status.LastError, "cannot be decrypted")
				require.Zero(t, *status.Attempts)
				keyed.Do("POST", "/api/v1/jobs/"+job+"/retry", "")
			}
			require.Equal(t, 1, keyed.QueryInt(`SELECT count(*) FROM queen.doctor_v1() WHERE finding LIKE '%cannot decrypt%'`))

			other.PopNothing("q", c.pop)
			got := awaitJobs(keyed, "q", c.pop)
			require.Equal(t, []string{"secret"}, apitest.Payloads(got))
			require.EqualValues(t, 1, got.Messages[0].DeliveryAttempt)
			keyed.AckAll(got, "completed")
			require.EqualValues(t, "completed", statusOf(keyed, job).State)
		})
	}
}

func TestJobsWithAnotherKeyContinue(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		definition, pop string
		first, later    []string
	}{
		"single jobs": {`{}`, workerPop, []string{"1", "3", "5"}, []string{"2", "4"}},
		"a batch":     {`{}`, "batch=10", []string{"1", "3", "5"}, []string{"2", "4"}},
		"ordered":     {`{"ordered":true,"rateLimit":{"messages":5,"perSeconds":3600}}`, workerPop, []string{"1"}, []string{"2", "3", "4", "5"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			withA, withB := encryptedTask(t, c.definition, apitest.KeyB)
			withBoth := apitest.NewServerOn(t, withA.DB, apitest.WithKeys(apitest.KeyA, "b:"+apitest.KeyB))
			for n, producer := range []*apitest.Server{withB, withA, withB, withA, withB} {
				producer.PushOne("q", "a", fmt.Sprint(n+1))
			}
			var first, later []string
			for got := withB.Take("q", c.pop); len(got.Messages) > 0; got = withB.Pop("q", c.pop) {
				first = append(first, apitest.Payloads(got)...)
				withB.AckAll(got, "completed")
			}
			require.Equal(t, c.first, first)
			require.Equal(t, 1, withB.QueryInt(`SELECT count(*) FROM queen.doctor_v1() WHERE finding LIKE '%cannot decrypt%'`))

			for len(later) < len(c.later) {
				got := awaitJobs(withBoth, "q", c.pop)
				require.EqualValues(t, 1, got.Messages[0].DeliveryAttempt)
				later = append(later, apitest.Payloads(got)...)
				withBoth.AckAll(got, "completed")
			}
			require.ElementsMatch(t, c.later, later)
		})
	}
}

func TestAPopLooksPastJobsWithAnotherKey(t *testing.T) {
	t.Parallel()
	withA, withB := encryptedTask(t, `{}`, apitest.KeyB)
	withA.PushOne("q", "a", "1")
	withB.PushOne("q", "a", "2")
	require.Equal(t, []string{"2"}, apitest.Payloads(awaitJobs(withB, "q", "batch=1")))
}

func TestAnEventWaitsForAServerWithItsKey(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ options, pop string }{
		"single":    {`{"retryLimit":0,"maxDeliveries":1}`, "leases=10&batch=1&isolateCrashes=true"},
		"batch":     {`{"retryLimit":0,"maxDeliveries":1}`, "leases=10&batch=100&isolateCrashes=true"},
		"unordered": {`{"retryLimit":0,"maxDeliveries":1,"ordered":false}`, workerPop},
		"stream":    {`{"retryLimit":0,"maxDeliveries":1}`, "partitions=1&batch=100"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			keyed := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
			keyed.Configure(`{"queue":"q","options":` + c.options + `}`)
			keyed.PushOne("q", "a", `"plain"`)
			keyed.SetEncryption("q", true)
			keyed.PushOne("q", "a", `"secret"`)
			keyless, pop := apitest.NewServerOn(t, keyed.DB), c.pop+"&consumerGroup=billing&subscriptionMode=all&worker=w"

			got := keyless.Take("q", pop)
			require.Equal(t, []string{"plain"}, apitest.Payloads(got))
			keyless.AckAll(got, "completed")
			keyless.PopNothing("q", pop)
			require.Equal(t, keyed.StoredByTime("q"), keyless.PopPayloads("q", "unnamed"), "a consumer without a name gets the envelope")

			got = awaitJobs(keyed, "q", pop)
			require.Equal(t, []string{"secret"}, apitest.Payloads(got))
			require.EqualValues(t, 1, got.Messages[0].DeliveryAttempt)
		})
	}
}

func TestOnlyEnvelopesOfEncryptedQueuesAreWithheld(t *testing.T) {
	t.Parallel()
	var log apitest.LogBuffer
	keyless := apitest.NewLoggingServer(t, &log, slog.LevelInfo)
	envelope := testKeyring(t, apitest.KeyA, "").For(ident.DefaultTenant).Encrypt("1")
	for _, queue := range []string{"plain", "plain.on_failure", "formerly", "formerly.on_failure", "restored"} {
		keyless.Do("PUT", "/api/v1/resources/queues/"+queue+"/definition", `{}`)
	}
	keyless.SetEncryption("events", true)
	keyless.SetEncryption("formerly", true)
	keyless.SetEncryption("formerly", false)
	keyless.Exec(`SELECT queen.push_v1(q, $1::text::json) FROM unnest('{plain,plain.on_failure,formerly,formerly.on_failure,events}'::text[]) q`, envelope)
	keyless.Exec(`SELECT queen.log_restore_v1('restored', 'archive', 0, 1, '{Default}', '{1}', ARRAY[$1::text], '{id}', NULL, NULL, NULL)`, envelope)

	for _, queue := range []string{"formerly", "formerly.on_failure", "restored"} {
		keyless.PopNothing(queue, "batch=1")
	}
	require.Contains(t, log.String(), "messages are waiting because no key of this server decrypts them")
	require.Len(t, keyless.Take("plain", "consumerGroup=named&subscriptionMode=all&worker=w").Messages, 1)
	for queue, group := range map[string]string{"plain": "", "plain.on_failure": "", "events": "", "formerly": "audit"} {
		require.Equal(t, []string{envelope}, keyless.PopPayloads(queue, group), queue)
	}
}

func TestAnOutputIsNotReturnedAsAnEnvelope(t *testing.T) {
	t.Parallel()
	keyed, other := encryptedTask(t, `{}`, apitest.KeyB)
	job := keyed.PushOne("q", "a", "1").Reference
	got := keyed.Take("q", workerPop)
	m := got.Messages[0]
	for route, member := range map[string]string{"outputs": "output", "progress": "progress"} {
		keyed.Do("POST", "/api/v1/"+route, fmt.Sprintf(`{"partitionId":%q,"offset":0,"leaseId":%q,%q:7}`, m.PartitionID, m.LeaseID, member))
	}
	keyed.AckAll(got, "completed")
	status := statusOf(other, job)
	require.Empty(t, string(status.Output)+string(status.Progress))
	require.Contains(t, *status.OutputError, "lacks the encryption key")
	require.Equal(t, "7", string(statusOf(keyed, job).Output))
}

func TestJobsFromBeforeTheEncryptionRun(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	for _, queue := range []string{"q", "q.on_failure"} {
		ts.Do("PUT", "/api/v1/resources/queues/"+queue+"/definition", `{"retryLimit":0}`)
	}
	ts.Exec(`SELECT queen.enqueue_v2('q', '"delayed"', '{"delayMs": 1}'), queen.set_schedule_v1('q', 'nightly', '0 0 1 1 *', '"periodic"')`)
	ts.Exec(`UPDATE queen.queues SET encryption_enabled = true`) // as if they had committed during the change

	ts.Exec(`SELECT queen.fire_schedule_v1('q', 'nightly')`)
	ts.FireTimers()
	got := ts.Take("q", "partitions=0&batch=10")
	require.ElementsMatch(t, []string{"delayed", "periodic"}, apitest.Payloads(got))
	ts.AckAll(got, "failed")
	ts.FireTimers()
	require.ElementsMatch(t, []string{"delayed", "periodic"}, apitest.Payloads(ts.Take("q.on_failure", "partitions=0&batch=10")))
}

func TestAJobWhoseKeyIsLostCanBeEnded(t *testing.T) {
	t.Parallel()
	withA, withB := encryptedTask(t, `{"ordered":true}`, apitest.KeyB)
	canceled := withA.PushOne("q", "a", "1").Reference
	withA.PushOne("q", "a", "2")
	withB.PushOne("q", "a", "3")
	withB.PopNothing("q", workerPop+"&wait=true&timeout=100")
	withB.Do("POST", "/api/v1/jobs/"+canceled+"/cancel", "")
	withB.PopNothing("q", workerPop)
	withB.Exec(`SELECT queen.dead_letter_message_v1('q', '__QUEUE_MODE__', 'a', 1, 'its key is lost')`)
	require.Equal(t, []string{"3"}, apitest.Payloads(awaitJobs(withB, "q", workerPop)))
}
