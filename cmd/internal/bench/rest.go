package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	"regent.local/regent/cmd/benchkit"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/daemon"
	"regent.local/regent/cmd/internal/term"
)

const (
	// restWait is how long a consumer of an end-to-end workload waits in one call.
	restWait = 500 * time.Millisecond
	// restStop bounds the stop of the server of a cell.
	restStop = 5 * time.Second
)

// restTarget is Regent as its HTTP API.
type restTarget struct {
	url   string
	queue string
	o     benchkit.Options
	stop  func() // ends a server that the cell started
}

// newRESTTarget starts a server on the database, as serve does.
func newRESTTarget(ctx context.Context, dsn string, o benchkit.Options) (benchkit.Target, error) {
	if _, err := newSQLTarget(ctx, dsn, o); err != nil {
		return nil, err
	}
	cfg := api.DefaultConfig()
	cfg.Port, cfg.StopTimeout = 0, restStop
	options := regentserver.Options{DSN: dsn, Logger: slog.New(slog.DiscardHandler)}
	ctx, cancel := context.WithCancel(ctx)
	ready, ended := make(chan string, 1), make(chan error, 1)
	go func() {
		ended <- daemon.ServeAPI(ctx, cfg, options, func(at daemon.Addresses) error {
			ready <- at.API
			return nil
		})
	}()
	stop := func() {
		cancel()
		<-ended
	}
	select {
	case address := <-ready:
		return &restTarget{url: address, queue: benchQueue, o: o, stop: stop}, nil
	case err := <-ended:
		ended <- err
		stop()
		return nil, err
	}
}

// newURLTarget makes a queue on a server that runs already.
func newURLTarget(ctx context.Context, url string, o benchkit.Options) (*restTarget, error) {
	c, err := client.NewHTTP(url, os.Getenv("REGENT_TOKEN"), client.Retrier{})
	if err != nil {
		return nil, err
	}
	queue := fmt.Sprintf("%s-%x", benchQueue, time.Now().UnixNano())
	if err := configureBench(ctx, c, queue, o); err != nil {
		c.Close()
		return nil, err
	}
	return &restTarget{url: url, queue: queue, o: o, stop: func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), client.CallTimeout)
		defer cancel()
		_ = c.DeleteQueue(ctx, queue)
		c.Close()
	}}, nil
}

func configureBench(ctx context.Context, c *client.HTTP, queue string, o benchkit.Options) error {
	var options map[string]json.RawMessage
	if err := json.Unmarshal(benchQueueOptions(o), &options); err != nil {
		return err
	}
	_, err := c.Configure(ctx, client.ConfigureRequest{Queue: queue, Options: options})
	return err
}

func (t *restTarget) Close() { t.stop() }

func (t *restTarget) Producer(_ context.Context, i int) (benchkit.Producer, error) {
	w, err := t.worker()
	if err != nil {
		return nil, err
	}
	return &restProducer{restWorker: w, partitions: benchPartitions(i, t.o)}, nil
}

func (t *restTarget) Consumer(_ context.Context, i int) (benchkit.Consumer, error) {
	w, err := t.worker()
	if err != nil {
		return nil, err
	}
	return &restConsumer{restWorker: w, group: benchGroup(i, t.o)}, nil
}

// benchGroup is the group of consumer i: queue mode where there is one group.
func benchGroup(i int, o benchkit.Options) string {
	if o.Groups == 1 {
		return "__QUEUE_MODE__"
	}
	return fmt.Sprintf("g%d", i%o.Groups)
}

// worker has a connection of its own.
func (t *restTarget) worker() (*restWorker, error) {
	c, err := newLoadClient(t.url, os.Getenv("REGENT_TOKEN"))
	if err != nil {
		return nil, err
	}
	return &restWorker{loadClient: c, target: t}, nil
}

type restWorker struct {
	*loadClient
	target *restTarget
	body   []byte // of the last request, whose memory the next one takes
}

type restProducer struct {
	*restWorker
	partitions []string
	at         int // first partition of the next call
}

// Push looks for the statuses in the text of the response: decoding it would
// measure this client.
func (p *restProducer) Push(ctx context.Context, payloads []string) error {
	p.body = p.pushBody(p.body[:0], payloads)
	response, err := p.send(ctx, http.MethodPost, "api/v1/push", p.body, client.CallTimeout)
	if err != nil {
		return fmt.Errorf("push: %w", err)
	}
	return client.CheckResultCount(len(payloads), bytes.Count(response, []byte(`"queued"`)))
}

func (p *restProducer) pushBody(out []byte, payloads []string) []byte {
	byPartition := nextPartitions(p.partitions, &p.at, len(payloads))
	out = append(out, `{"items":[`...)
	for i, payload := range payloads {
		if i > 0 {
			out = append(out, ',')
		}
		out = appendMember(out, `{"queue":`, p.target.queue)
		out = appendMember(out, `,"partition":`, byPartition[i%len(byPartition)])
		if p.target.o.ClientIDs {
			out = appendMember(out, `,"transactionId":`, uuid.Must(uuid.NewV7()).String())
		}
		out = append(append(append(out, `,"payload":`...), payload...), '}')
	}
	return append(out, `]}`...)
}

// appendMember adds a name, with what comes before it, and a text.
func appendMember(out []byte, name, text string) []byte {
	out, _ = jsontext.AppendQuote(append(out, name...), text) // it fails for invalid UTF-8 only
	return out
}

type restConsumer struct {
	*restWorker
	group string
}

// popResponse is what an acknowledgment needs of a pop.
type popResponse struct {
	Messages []struct {
		TransactionID string         `json:"transactionId"`
		PartitionID   string         `json:"partitionId"`
		LeaseID       string         `json:"leaseId"`
		Data          jsontext.Value `json:"data"`
	} `json:"messages"`
}

// Take waits for messages, since that is how a consumer would call.
func (c *restConsumer) Take(ctx context.Context, n int, seen func([]string)) (int, error) {
	path := fmt.Sprintf("api/v1/pop/queue/%s?batch=%d&consumerGroup=%s&subscriptionMode=all&wait=true&timeout=%d",
		url.PathEscape(c.target.queue), n, url.QueryEscape(c.group), restWait.Milliseconds())
	if c.target.o.TakeBatch > 0 {
		path += fmt.Sprintf("&partitions=%d", n)
	}
	response, err := c.send(ctx, http.MethodGet, path, nil, restWait+client.PollMargin)
	if err != nil || len(response) == 0 {
		return 0, err
	}
	var got popResponse
	if err := jsonv2.Unmarshal(response, &got, jsontext.AllowDuplicateNames(true)); err != nil {
		return 0, fmt.Errorf("read what was popped: %w", err)
	}
	payloads := make([]string, len(got.Messages))
	for i := range got.Messages {
		payloads[i] = string(got.Messages[i].Data)
	}
	seen(payloads)
	return len(payloads), c.finish(ctx, &got)
}

// finish acknowledges what was taken.
func (c *restConsumer) finish(ctx context.Context, got *popResponse) error {
	out := append(appendMember(c.body[:0], `{"consumerGroup":`, c.group), `,"acknowledgments":[`...)
	for i := range got.Messages {
		m := &got.Messages[i]
		if i > 0 {
			out = append(out, ',')
		}
		out = appendMember(out, `{"transactionId":`, m.TransactionID)
		out = appendMember(out, `,"partitionId":`, m.PartitionID)
		out = appendMember(out, `,"leaseId":`, m.LeaseID)
		out = append(out, `,"status":"completed"}`...)
	}
	c.body = append(out, `]}`...)
	response, err := c.send(ctx, http.MethodPost, "api/v1/ack/batch", c.body, client.CallTimeout)
	if err != nil {
		return fmt.Errorf("ack: %w", err)
	}
	if done := bytes.Count(response, []byte(`"success":true`)); done != len(got.Messages) {
		return fmt.Errorf("ack of %d of %d messages refused: %s", len(got.Messages)-done, len(got.Messages), term.OneLine(string(response), 500))
	}
	return nil
}
