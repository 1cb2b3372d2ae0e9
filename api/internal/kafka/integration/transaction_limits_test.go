package integration

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// initWith starts the producer again with a timeout.
func (x *transactor) initWith(timeout time.Duration) string {
	x.t.Helper()
	got := ask[*kmsg.InitProducerIDResponse](x.socket, &kmsg.InitProducerIDRequest{
		Version: 5, TransactionalID: &x.name, TransactionTimeoutMillis: int32(timeout.Milliseconds()), ProducerID: -1, ProducerEpoch: -1,
	})
	if got.ErrorCode == 0 {
		x.id, x.epoch, x.sequences = got.ProducerID, got.ProducerEpoch, map[string]int32{}
	}
	return named(got.ErrorCode)
}

func (x *transactor) writeMegabytes(topic string, count int) {
	x.t.Helper()
	for range count {
		require.Empty(x.t, x.write(topic, strings.Repeat("1", 1_000_000)))
	}
}

func TestTheLimitsOfATransactionAreSettingsThatItsErrorsName(t *testing.T) {
	t.Parallel()
	const size, timeout, longest = "REGENT_KAFKA_TRANSACTION_MAX_BYTES", "REGENT_KAFKA_TRANSACTION_MAX_TIMEOUT_MS", 20 * 24 * time.Hour
	cfg, err := api.ConfigFromEnv(apitest.Env(size, "1500000", timeout, "1728000000"))
	require.NoError(t, err)
	var log apitest.LogBuffer
	b := listen(apitest.NewLoggingServer(t, &log, slog.LevelWarn, func(c *api.Config) {
		c.KafkaTransactionMaxBytes, c.KafkaTransactionMaxTimeout = cfg.KafkaTransactionMaxBytes, cfg.KafkaTransactionMaxTimeout
	}), "127.0.0.1:0")
	b.createTopic("out", 1)
	x := newTransactor(b.dial(), "x")
	require.Equal(t, "INVALID_TRANSACTION_TIMEOUT", x.initWith(longest+time.Millisecond))
	require.Contains(t, log.String(), timeout, "the response has no message")

	require.Empty(t, x.initWith(longest))
	x.writeMegabytes("out", 1)
	refused := ask[*kmsg.ProduceResponse](x.socket, x.produceRequest("out", 1, strings.Repeat("1", 1_000_000))).Topics[0].Partitions[0]
	require.Equal(t, "RECORD_LIST_TOO_LARGE", named(refused.ErrorCode))
	require.Contains(t, *refused.ErrorMessage, size)

	require.Empty(t, x.abort()+x.initWith(longest)+x.write("out", "1"))
	b.ageTransactions("8 days")
	b.Exec(`SELECT queen.log_forget_groups_step_v1()`)
	require.Empty(t, x.commit(), "an id with an open transaction is not forgotten")
	require.Equal(t, []string{"1"}, b.output())
}

// Flink's sink asks for a timeout of one hour, and commits a checkpoint's transaction again after an outage.
func TestACheckpointOf80MegabytesCommitsAfterAnOutageOf20Minutes(t *testing.T) {
	t.Parallel()
	b := newPipeline(t)
	x := newTransactor(b.dialAsJava(), "x")
	require.Empty(t, x.initWith(time.Hour))
	x.writeMegabytes("out", 80)
	b.ageTransactions("20 minutes")
	b = listen(b.Restart(), "127.0.0.1:0")
	b.Exec(`SELECT queen.log_forget_groups_step_v1()`)
	x.socket = b.dialAsJava()
	require.Empty(t, x.commit())
	require.Equal(t, 10+80, b.StoredCount())
}

// A commit that began again after each of these timeouts would never end.
func TestALargeCommitOutlastsItsClientAndTheStatementTimeout(t *testing.T) {
	t.Parallel()
	b := newPipeline(t, apitest.WithLongLockWait, func(c *api.Config) { c.StatementTimeout = time.Hour })
	b.Exec(`CREATE TABLE public.timeouts (setting text);
		CREATE FUNCTION public.record_timeout() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
			INSERT INTO public.timeouts VALUES (current_setting('statement_timeout'));
			RETURN NULL;
		END $$;
		CREATE TRIGGER record_timeout AFTER INSERT ON queen.log_segments EXECUTE FUNCTION public.record_timeout()`)
	x := newTransactor(b.dial(), "x")
	x.writeMegabytes("out", 17)
	release := b.LockPartition("out", "Default-0")
	x.send(x.endRequest(true))
	b.WaitForBlockedSession()
	x.Close()
	release()
	b.Await("the connection has ended", func() bool { return b.Scrape()["queen_kafka_connections"].Metric[0].Gauge.GetValue() == 0 })
	require.Equal(t, 10+1+17, b.StoredCount(), "the lock was a push")
	require.Positive(t, b.QueryInt(`SELECT count(*) FROM public.timeouts WHERE setting = '2h'`))

	x.socket = b.dial()
	require.Empty(t, x.commit()+x.write("out", "1")+x.commit())
	require.Equal(t, 10+1+18, b.StoredCount())
	require.Equal(t, 1, b.QueryInt(`SELECT count(*) FROM public.timeouts WHERE setting = '1h'`))
}
