package regentotel

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"strings"
	"sync"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	regent "regent.local/regent/api/sdk/go"
)

// The server's limits on the headers of one message.
const (
	maxHeaders     = 128
	maxHeaderBytes = 16 << 10
)

// PushMiddleware returns middleware that makes a producer span for each call, and puts its context in the headers of the
// messages. A message that has a trace context already keeps it, and the span links to that. List it after other
// middleware that adds headers, so that it can keep them within the server's limits.
func PushMiddleware(o Options) regent.PushMiddleware {
	i := o.instruments("messaging.client.sent.messages", "messaging.client.operation.duration")
	warn := sync.OnceFunc(func() {
		slog.Warn("regent: the trace context does not fit in the headers of a message, and is left out in part or whole")
	})
	return func(ctx context.Context, messages []regent.Outgoing, next func(context.Context) error) (err error) {
		queue := common(messages, func(m regent.Outgoing) string { return m.Queue })
		attributes := operation("send", queue)
		options := []trace.SpanStartOption{trace.WithSpanKind(trace.SpanKindProducer), trace.WithAttributes(attributes...)}
		if partition := common(messages, func(m regent.Outgoing) string { return cmp.Or(m.Partition, "Default") }); partition != "" {
			options = append(options, trace.WithAttributes(partitionKey.String(partition)))
		}
		if len(messages) > 1 {
			options = append(options, trace.WithAttributes(countKey.Int(len(messages))))
		} else if messages[0].ID != "" {
			options = append(options, trace.WithAttributes(messageIDKey.String(messages[0].ID)))
		}
		var untraced []regent.Headers
		for _, m := range messages {
			if own := i.spanContext(m.Headers); own.IsValid() {
				options = append(options, trace.WithLinks(trace.Link{SpanContext: own}))
			} else {
				untraced = append(untraced, m.Headers)
			}
		}
		ctx, span := i.tracer.Start(ctx, strings.TrimSpace("send "+queue), options...)
		defer func(began time.Time) { i.countSent(ctx, messages, i.finish(ctx, span, began, attributes, err)) }(time.Now())
		injected := propagation.MapCarrier{}
		i.propagator.Inject(ctx, injected)
		for _, headers := range untraced {
			if !addContext(headers, injected) {
				warn()
			}
		}
		return next(ctx)
	}
}

// countSent counts the messages of each queue.
func (i instruments) countSent(ctx context.Context, messages []regent.Outgoing, attributes []attribute.KeyValue) {
	counts := map[string]int64{}
	for _, m := range messages {
		counts[m.Queue]++
	}
	for queue, count := range counts {
		i.messages.Add(ctx, count, metric.WithAttributes(attributes...), metric.WithAttributes(queueKey.String(queue)))
	}
}

// spanContext returns the trace context in a message's headers, which is invalid if they have none.
func (i instruments) spanContext(headers regent.Headers) trace.SpanContext {
	return trace.SpanContextFromContext(i.propagator.Extract(context.Background(), propagation.MapCarrier(headers)))
}

// common returns the value that all messages have, or "".
func common(messages []regent.Outgoing, field func(regent.Outgoing) string) string {
	for _, m := range messages[1:] {
		if field(m) != field(messages[0]) {
			return ""
		}
	}
	return field(messages[0])
}

// addContext adds as much of the context as the server accepts, so that tracing never makes a push fail. It reports
// whether that was all of it.
func addContext(headers regent.Headers, injected map[string]string) (complete bool) {
	for omitted := range 3 {
		merged := maps.Clone(headers)
		for name, value := range injected {
			if !(omitted >= 1 && name == "baggage" || omitted >= 2 && name == "tracestate") {
				merged[name] = value
			}
		}
		if fits(merged) {
			maps.Copy(headers, merged)
			return omitted == 0
		}
	}
	return len(injected) == 0
}

func fits(headers regent.Headers) bool {
	size := 0
	for name, value := range headers {
		size += len(name) + len(value)
	}
	return len(headers) <= maxHeaders && size <= maxHeaderBytes
}
