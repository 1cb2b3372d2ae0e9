package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/cmd/benchkit"
)

// Apache Kafka first runs the workload in steps, until its JVM compiles for less than 5% of a step.
const warmUpStep, maxWarmUpSteps = 4 * time.Second, 40

// fetchedRecords is the length of the partition that the consumers of a fetch workload read again and again.
func fetchedRecords(o benchkit.Options) int { return min(1000*o.Batch, 300_000) }

var kafkaKinds = map[string]benchkit.Kind{"push": benchkit.Push, "take": benchkit.Take, "e2e": benchkit.EndToEnd}

// kafkaTarget is Regent's Kafka listener or Apache Kafka, used through franz-go without compression. Each producer has
// a partition of its own, and consumers read the first.
type kafkaTarget struct {
	system, tree string

	broker       interface{ Close() } // nil if it was running already
	pid          int
	address, dsn string
	topic        string
	options      benchkit.Options
}

func newKafkaCmd() *cobra.Command {
	t := &kafkaTarget{}
	m := newMeasurement("kafka", "Measure a Kafka client with Regent or Apache Kafka; with Regent, e2e pushes in SQL", t.start, kafkaKinds)
	m.addTreeFlag(&t.tree)
	m.Flags().StringVar(&t.system, "system", current, "regent, kafka, or kafka-flush for flush.messages=1")
	m.Flags().StringVar(&t.address, "broker", "", "address of a running Apache Kafka, instead of a new one")
	m.Flags().IntVar(&t.pid, "broker-pid", 0, "its process id")
	m.complete = func(o *benchkit.Options) error {
		if t.system != current && t.system != "kafka" && t.system != "kafka-flush" {
			return errors.New("--system must be regent, kafka or kafka-flush")
		}
		if (t.address == "") != (t.pid == 0) || t.address != "" && t.system == current {
			return errors.New("--broker and --broker-pid must be given together, with --system kafka or kafka-flush")
		}
		if o.Op == "e2e" && (o.Producers != 1 || o.Batch != 1) {
			return errors.New("--op e2e needs --producers 1 and --batch 1")
		}
		return nil
	}
	return m.Command
}

func (t *kafkaTarget) start(ctx context.Context, dsn string, o benchkit.Options) (_ benchkit.Target, err error) {
	if t.dsn = dsn; t.system == current {
		err = t.startRegent(ctx)
	} else {
		err = t.warmUpApache(ctx, o)
	}
	if err == nil {
		err = t.createTopic(ctx, o)
	}
	if err != nil {
		t.Close()
	}
	return t, err
}

func (t *kafkaTarget) startRegent(ctx context.Context) (err error) {
	if t.address, err = reserveAddress(ctx); err != nil {
		return err
	}
	if err := migrate(ctx, t.tree, t.dsn); err != nil {
		return err
	}
	_, port, _ := net.SplitHostPort(t.address)
	s, err := startServer(t.tree, t.dsn, "REGENT_KAFKA_PORT="+port)
	if err == nil {
		t.broker, t.pid = s, s.cmd.Process.Pid
	}
	return err
}

func (t *kafkaTarget) warmUpApache(ctx context.Context, o benchkit.Options) error {
	if t.address == "" {
		a, err := startApache(ctx)
		if err != nil {
			return err
		}
		t.broker, t.address, t.pid = a, a.address, a.cmd.Process.Pid
	}
	o.Duration, o.Rate = warmUpStep, 0
	for range maxWarmUpSteps {
		if err := t.createTopic(ctx, o); err != nil {
			return err
		}
		before := compileTime(t.pid)
		if _, err := benchkit.RunOn(ctx, o, kafkaKinds[o.Op], t, nil); err != nil || compileTime(t.pid)-before < warmUpStep/20 {
			return err
		}
	}
	return errors.New("the JVM did not finish compiling")
}

// createTopic waits for the broker, and replaces the topic on which the following workers run with the given options.
func (t *kafkaTarget) createTopic(ctx context.Context, o benchkit.Options) error {
	t.deleteTopic()
	t.topic, t.options = fmt.Sprint(queue, "-", time.Now().UnixMilli()), o
	w, err := t.connect(0, kgo.RetryTimeout(processTimeout), kgo.RequestRetries(1000))
	if err != nil {
		return err
	}
	defer w.Close()
	for end := time.Now().Add(processTimeout); w.client.Ping(ctx) != nil; time.Sleep(100 * time.Millisecond) {
		if time.Now().After(end) || ctx.Err() != nil {
			return errors.New("the broker did not start in time")
		}
	}
	settings := map[string]*string{}
	if t.system == "kafka-flush" {
		settings["flush.messages"] = new("1")
	}
	if _, err = kadm.NewClient(w.client).CreateTopic(ctx, int32(o.Producers), 1, settings, t.topic); err != nil || o.Op != "take" {
		return err
	}
	batch := payloads(o, o.Batch)
	for n := 0; n < fetchedRecords(o) && err == nil; n += len(batch) {
		err = w.Push(ctx, batch)
	}
	return err
}

// deleteTopic frees the disk space of a run.
func (t *kafkaTarget) deleteTopic() {
	if w, err := t.connect(0); err == nil {
		defer w.Close()
		if t.topic != "" {
			_, _ = kadm.NewClient(w.client).DeleteTopic(context.Background(), t.topic)
		}
	}
}

func (t *kafkaTarget) Close() {
	if t.broker != nil {
		t.broker.Close()
	} else {
		t.deleteTopic()
	}
}

func (t *kafkaTarget) Processes() (server, client int) { return t.pid, os.Getpid() }

func (t *kafkaTarget) Producer(ctx context.Context, i int) (benchkit.Producer, error) {
	if t.options.Op == "e2e" && t.system == current {
		conn, err := pgx.Connect(ctx, t.dsn)
		return topicPusher{conn, t.topic}, err
	}
	return t.connect(i)
}

// Consumer asks for fewer bytes than a stored batch has, so that each fetch returns exactly one.
func (t *kafkaTarget) Consumer(context.Context, int) (benchkit.Consumer, error) {
	options := []kgo.Opt{kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{t.topic: {0: kgo.NewOffset().At(0)}})}
	if t.options.Op == "take" {
		options = append(options, kgo.FetchMaxPartitionBytes(int32(t.options.Batch*t.options.Payload)))
	}
	return t.connect(0, options...)
}

// kafkaWorker is one client.
type kafkaWorker struct {
	client    *kgo.Client
	partition int32
	options   benchkit.Options
}

// connect returns a client that waits for the topic, because Apache Kafka confirms a new topic before it can serve it.
func (t *kafkaTarget) connect(partition int, options ...kgo.Opt) (*kafkaWorker, error) {
	const retryInterval = 100 * time.Millisecond
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(t.address), kgo.DefaultProduceTopic(t.topic), kgo.ManualFlushing(),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()),
		kgo.MetadataMinAge(retryInterval), kgo.UnknownTopicRetries(int(processTimeout/retryInterval)))...)
	return &kafkaWorker{client, int32(partition), t.options}, err
}

func (w *kafkaWorker) Close() error {
	w.client.Close()
	return nil
}

func (w *kafkaWorker) Push(ctx context.Context, payloads []string) error {
	var first kgo.FirstErrPromise
	for _, payload := range payloads {
		record := kgo.StringRecord(payload)
		record.Partition = w.partition
		w.client.Produce(ctx, record, first.Promise())
	}
	if err := w.client.Flush(ctx); err != nil {
		return err
	}
	return first.Err()
}

func (w *kafkaWorker) Take(ctx context.Context, _ int, seen func([]string)) (int, error) {
	wait, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancel()
	fetches := w.client.PollFetches(wait)
	if err := fetches.Err(); err != nil && (ctx.Err() != nil || !errors.Is(err, context.DeadlineExceeded)) {
		return 0, fmt.Errorf("fetch: %w", err)
	}
	var values []string
	for record := range fetches.RecordsAll() {
		if w.options.Op != "take" {
			values = append(values, string(record.Value))
		} else if int(record.Offset) == fetchedRecords(w.options)-1 {
			w.client.SetOffsets(map[string]map[int32]kgo.EpochOffset{record.Topic: {0: {Epoch: -1}}})
		}
	}
	seen(values)
	return fetches.NumRecords(), nil
}

// topicPusher pushes single messages to a topic in SQL.
type topicPusher struct {
	conn  *pgx.Conn
	topic string
}

func (p topicPusher) Close() error { return p.conn.Close(context.Background()) }

func (p topicPusher) Push(ctx context.Context, payloads []string) error {
	_, err := p.conn.Exec(ctx, `SELECT FROM queen.push_v1($1, $2)`, p.topic, payloads[0])
	return err
}
