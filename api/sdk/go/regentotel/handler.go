package regentotel

import (
	"context"
	"time"

	"go.opentelemetry.io/otel/baggage"
	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"

	regent "regent.local/regent/api/sdk/go"
)

// HandlerMiddleware returns middleware that makes a consumer span for each call of a handler, with a link to the context
// of each message. A single message's context is also the parent. Any other span starts a new trace.
func HandlerMiddleware(o Options) regent.HandlerMiddleware {
	i := o.instruments("messaging.client.consumed.messages", "messaging.process.duration")
	return func(ctx context.Context, d regent.Delivery, next func(context.Context) error) error {
		attributes := operation("process", d.Queue)
		if d.Group != "" {
			attributes = append(attributes, groupKey.String(d.Group))
		}
		first := d.Messages[0]
		options := []trace.SpanStartOption{
			trace.WithSpanKind(trace.SpanKindConsumer), trace.WithAttributes(attributes...),
			trace.WithAttributes(partitionKey.String(first.Partition), attemptKey.Int(d.Attempt)),
		}
		for _, m := range d.Messages {
			if m.Headers == nil {
				continue
			}
			if producer := i.spanContext(*m.Headers); producer.IsValid() {
				options = append(options, trace.WithLinks(trace.Link{SpanContext: producer}))
			}
		}
		// The span and the baggage of whatever started the consume loop have nothing to do with this message.
		ctx = baggage.ContextWithoutBaggage(trace.ContextWithSpanContext(ctx, trace.SpanContext{}))
		if len(d.Messages) > 1 {
			options = append(options, trace.WithAttributes(countKey.Int(len(d.Messages))))
		} else {
			options = append(options, trace.WithAttributes(messageIDKey.String(first.TransactionID)))
			if first.Headers != nil {
				ctx = i.propagator.Extract(ctx, propagation.MapCarrier(*first.Headers))
			}
		}
		ctx, span := i.tracer.Start(ctx, "process "+d.Queue, options...)
		i.messages.Add(ctx, int64(len(d.Messages)), metric.WithAttributes(attributes...))
		var failure error
		defer func(began time.Time) { i.finish(ctx, span, began, attributes, failure) }(time.Now())
		err := next(ctx)
		if !regent.IsPostponed(err) {
			failure = err
		}
		return err
	}
}
