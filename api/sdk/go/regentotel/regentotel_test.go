//test:slow
package regentotel_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/propagation"
	sdkmetric "go.opentelemetry.io/otel/sdk/metric"
	"go.opentelemetry.io/otel/sdk/metric/metricdata"
	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"
	"go.opentelemetry.io/otel/trace"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regentotel"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/sdk/internal/program"
)

func TestMain(m *testing.M) { program.Main(m) }

// fixture is a traced client, a span of the application, and the queue of one test.
type fixture struct {
	*testing.T
	*regenttest.Server
	c       *regent.Client
	spans   *tracetest.SpanRecorder
	metrics *sdkmetric.ManualReader
	ctx     context.Context
	queue   string
}

func newFixture(t *testing.T, server *regenttest.Server, queue string) *fixture {
	f := &fixture{T: t, Server: server, spans: tracetest.NewSpanRecorder(), metrics: sdkmetric.NewManualReader(), queue: queue}
	o := regentotel.Options{
		TracerProvider: sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(f.spans)),
		MeterProvider:  sdkmetric.NewMeterProvider(sdkmetric.WithReader(f.metrics)),
		Propagator:     propagation.NewCompositeTextMapPropagator(propagation.TraceContext{}, propagation.Baggage{}),
	}
	var err error
	f.c, err = regent.New(server.URL, regent.WithPushMiddleware(regentotel.PushMiddleware(o)), regent.WithHandlerMiddleware(regentotel.HandlerMiddleware(o)))
	require.NoError(t, err)
	bag, err := baggage.Parse("customer=4")
	require.NoError(t, err)
	f.ctx, _ = o.TracerProvider.Tracer("shop").Start(baggage.ContextWithBaggage(t.Context(), bag), "checkout")
	return f
}

// Context is that of the application's span, so the consume loop of Drain also starts inside it.
func (f *fixture) Context() context.Context { return f.ctx }

func (f *fixture) ended(name string) (spans []sdktrace.ReadOnlySpan) {
	for _, span := range f.spans.Ended() {
		if span.Name() == name+" "+f.queue {
			spans = append(spans, span)
		}
	}
	return spans
}

func (f *fixture) push(c *regent.Client, items ...regent.Item[any]) {
	_, err := regent.Push(f.ctx, c, f.queue, items...)
	require.NoError(f, err)
}

// drain waits for n messages, which may come from timers, and returns the context of each handler call.
func (f *fixture) drain(n int) (contexts []context.Context) {
	for deadline := time.Now().Add(time.Minute); len(contexts) < n; {
		require.True(f, time.Now().Before(deadline))
		regenttest.Drain(f, f.c, f.queue, regenttest.DrainOptions{Consumer: regent.Consumer{Group: "billing"}}, func(ctx context.Context, _ regent.Message[any]) error {
			contexts = append(contexts, ctx)
			return nil
		})
	}
	return contexts
}

func attributes(list []attribute.KeyValue) map[string]any {
	values := map[string]any{}
	for _, a := range list {
		values[strings.TrimPrefix(string(a.Key), "messaging.")] = a.Value.AsInterface()
	}
	return values
}

var cases = map[string]func(*fixture){
	"a job with waits and a child has one trace without errors": func(f *fixture) {
		child := regent.NewTask(f.queue+" child", regent.TaskOptions[int]{}, func(context.Context, regent.Message[int]) error { return nil })
		parent := regent.NewTask(f.queue, regent.TaskOptions[int]{Steps: true}, func(ctx context.Context, _ regent.Message[int]) error {
			c, err := child.Spawn(ctx, "part", 0)
			if err == nil {
				err = c.Wait(ctx, 0)
			}
			if err != nil {
				return fmt.Errorf("without the error's type: %v", err)
			}
			return nil
		})
		job, err := parent.Enqueue(f.ctx, f.c, 0)
		require.NoError(f, err)
		var childWorker sync.WaitGroup
		childWorker.Go(func() {
			if assert.Eventually(f, func() bool { return len(f.ended("process")) > 0 }, time.Minute, 10*time.Millisecond) {
				regenttest.DrainTask(f, f.c, child, regenttest.DrainOptions{})
			}
		})
		require.Equal(f, 1, regenttest.DrainTask(f, f.c, parent, regenttest.DrainOptions{GiveUpAfter: 2 * time.Minute}))
		childWorker.Wait()
		_, err = job.Wait(f.ctx)
		require.NoError(f, err)
		require.Len(f, f.ended("process"), 2)
		require.Len(f, f.spans.Ended(), 5, "two sends, two runs of the parent and one of the child")
		for _, span := range f.spans.Ended() {
			require.Equal(f, trace.SpanContextFromContext(f.ctx).TraceID(), span.SpanContext().TraceID())
			require.NotEqual(f, codes.Error, span.Status().Code)
		}
	},
	"spans follow the conventions": func(f *fixture) {
		f.push(f.c, regent.Item[any]{Partition: "p", ID: "order-17"})
		handler := f.drain(1)[0]
		send, process := f.ended("send")[0], f.ended("process")[0]
		require.Equal(f, []trace.SpanKind{trace.SpanKindProducer, trace.SpanKindConsumer}, []trace.SpanKind{send.SpanKind(), process.SpanKind()})
		require.Equal(f, map[string]any{
			"system": "regent", "operation.name": "send", "operation.type": "send", "destination.name": f.queue,
			"destination.partition.id": "p", "message.id": "order-17",
		}, attributes(send.Attributes()))
		require.Equal(f, map[string]any{
			"system": "regent", "operation.name": "process", "operation.type": "process", "destination.name": f.queue,
			"destination.partition.id": "p", "message.id": "order-17", "consumer.group.name": "billing", "regent.attempt": int64(1),
		}, attributes(process.Attributes()))
		require.Equal(f, trace.SpanContextFromContext(f.ctx), send.Parent())
		require.Equal(f, send.SpanContext().WithRemote(true), process.Parent())
		require.Equal(f, process.SpanContext(), trace.SpanContextFromContext(handler))
		require.Equal(f, "customer=4", baggage.FromContext(handler).String())
	},
	"the context travels with every kind of push": func(f *fixture) {
		require.NoError(f, regent.NewBatcher[any](f.c, f.queue, 1, 0).Push(f.ctx, regent.Item[any]{}))
		_, err := regent.NewTimers(f.c, f.queue).Schedule(f.ctx, regent.Timer{Key: "http"})
		require.NoError(f, err)
		var commit regent.Transaction
		commit.Push(f.queue, regent.Item[any]{})
		_, err = f.c.Commit(f.ctx, &commit)
		require.NoError(f, err)
		conn, err := pgx.Connect(f.ctx, f.DSN)
		require.NoError(f, err)
		defer conn.Close(f.ctx)
		require.NoError(f, pgx.BeginFunc(f.ctx, conn, func(own pgx.Tx) error {
			tx := regent.WithinPgx(f.c, own)
			_, scheduleErr := tx.Schedule(f.ctx, f.queue, regent.Timer{Key: "sql"})
			_, pushErr := tx.Push(f.ctx, f.queue, regent.Item[any]{})
			return errors.Join(scheduleErr, pushErr)
		}))
		f.drain(5)
		var sends, parents []trace.SpanID
		for i := range 5 {
			sends, parents = append(sends, f.ended("send")[i].SpanContext().SpanID()), append(parents, f.ended("process")[i].Parent().SpanID())
		}
		require.ElementsMatch(f, sends, parents)
	},
	"a message without a context does not join the trace of the loop": func(f *fixture) {
		f.push(f.Client, regent.Item[any]{})
		require.Zero(f, baggage.FromContext(f.drain(1)[0]).Len())
		require.False(f, f.ended("process")[0].Parent().IsValid())
	},
	"a batch links to its messages, which keep their own context": func(f *fixture) {
		const own = "0af7651916cd43dd8448eb211c80319c"
		f.push(f.c, regent.Item[any]{}, regent.Item[any]{Headers: &regent.Headers{"traceparent": "00-" + own + "-b7ad6b7169203331-01"}})
		regenttest.DrainBatch(f, f.c, f.queue, regenttest.DrainOptions{}, func(context.Context, []regent.Message[any]) error { return nil })
		send, process := f.ended("send")[0], f.ended("process")[0]
		require.False(f, process.Parent().IsValid())
		require.Equal(f, send.SpanContext().SpanID(), process.Links()[0].SpanContext.SpanID())
		require.Equal(f, own, process.Links()[1].SpanContext.TraceID().String())
		require.Equal(f, own, send.Links()[0].SpanContext.TraceID().String())
		require.EqualValues(f, 2, attributes(send.Attributes())["batch.message_count"])
	},
	"failures are errors in spans and metrics, but a postponement is not": func(f *fixture) {
		f.push(f.c, regent.Item[any]{})
		outcomes := []error{regent.Postpone(0), fmt.Errorf("charge: %w", &regent.RollbackError{}), nil}
		o := regenttest.DrainOptions{Consumer: regent.Consumer{OnError: regent.ErrorHandlerFunc(func(error, *rest.PoppedMessage) {})}}
		regenttest.Drain(f, f.c, f.queue, o, func(context.Context, regent.Message[any]) (err error) {
			err, outcomes = outcomes[0], outcomes[1:]
			return err
		})
		for i, want := range []codes.Code{codes.Unset, codes.Error, codes.Unset} {
			require.Equal(f, want, f.ended("process")[i].Status().Code)
		}
		var data metricdata.ResourceMetrics
		require.NoError(f, f.metrics.Collect(f.ctx, &data))
		counts := map[string]int64{}
		for _, m := range data.ScopeMetrics[0].Metrics {
			add := func(labels attribute.Set, n int64) {
				require.False(f, labels.HasValue("messaging.destination.partition.id"))
				kind, _ := labels.Value("error.type")
				counts[strings.TrimSpace(m.Name+" "+kind.AsString())] += n
			}
			switch points := m.Data.(type) {
			case metricdata.Sum[int64]:
				for _, p := range points.DataPoints {
					add(p.Attributes, p.Value)
				}
			case metricdata.Histogram[float64]:
				for _, p := range points.DataPoints {
					add(p.Attributes, int64(p.Count))
				}
			}
		}
		require.Equal(f, map[string]int64{
			"messaging.client.sent.messages": 1, "messaging.client.operation.duration": 1,
			"messaging.client.consumed.messages": 3,
			"messaging.process.duration":         2, "messaging.process.duration *regent.RollbackError": 1,
		}, counts)
	},
	"a context that does not fit is left out": func(f *fixture) {
		const traceparent = len("traceparent") + 55
		for _, room := range []int{traceparent, traceparent - 1} {
			f.push(f.c, regent.Item[any]{Headers: &regent.Headers{"h": strings.Repeat("x", 16<<10-1-room)}})
		}
		messages := regenttest.Pushed[any](f, f.c, f.queue)
		require.Len(f, messages[0].Headers, 2)
		require.Contains(f, messages[0].Headers, "traceparent")
		require.Len(f, messages[1].Headers, 1)
	},
	"the example of the manual sends a context": func(f *fixture) {
		program.RunExample(f.T, "../../../../docs/jobs/tracing.md", "REGENT_URL="+f.URL)
		require.Contains(f, regenttest.RequirePushed(f, f.c, "signups", 7, "").Headers, "traceparent")
	},
	"a Python producer shares its trace with a Go consumer": sharePythonTrace,
}

func TestTelemetry(t *testing.T) {
	server := regenttest.Start(t)
	for name, run := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(newFixture(t, server, name))
		})
	}
}
