// Package regentotel provides middleware that traces and measures pushes and handlers with OpenTelemetry, following its
// conventions for messaging. It is a module of its own, so that other users of the client do not depend on OpenTelemetry.
package regentotel

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.opentelemetry.io/otel"
	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/metric"
	"go.opentelemetry.io/otel/propagation"
	"go.opentelemetry.io/otel/trace"
)

// scope is the name of the tracer and the meter.
const scope = "regent"

const (
	systemKey        = attribute.Key("messaging.system")
	operationNameKey = attribute.Key("messaging.operation.name")
	operationTypeKey = attribute.Key("messaging.operation.type")
	queueKey         = attribute.Key("messaging.destination.name")
	partitionKey     = attribute.Key("messaging.destination.partition.id")
	groupKey         = attribute.Key("messaging.consumer.group.name")
	messageIDKey     = attribute.Key("messaging.message.id")
	countKey         = attribute.Key("messaging.batch.message_count")
	attemptKey       = attribute.Key("messaging.regent.attempt")
	errorTypeKey     = attribute.Key("error.type")
)

// Options selects where the telemetry goes. Each field defaults to the global one of package otel.
type Options struct {
	TracerProvider trace.TracerProvider
	MeterProvider  metric.MeterProvider
	Propagator     propagation.TextMapPropagator
}

// instruments are what one middleware records to.
type instruments struct {
	tracer     trace.Tracer
	propagator propagation.TextMapPropagator
	messages   metric.Int64Counter
	duration   metric.Float64Histogram
}

func (o Options) instruments(counter, histogram string) instruments {
	if o.TracerProvider == nil {
		o.TracerProvider = otel.GetTracerProvider()
	}
	if o.MeterProvider == nil {
		o.MeterProvider = otel.GetMeterProvider()
	}
	if o.Propagator == nil {
		o.Propagator = otel.GetTextMapPropagator()
	}
	meter := o.MeterProvider.Meter(scope)
	messages, counterErr := meter.Int64Counter(counter, metric.WithUnit("{message}"))
	duration, histogramErr := meter.Float64Histogram(histogram, metric.WithUnit("s"),
		metric.WithExplicitBucketBoundaries(0.005, 0.01, 0.025, 0.05, 0.075, 0.1, 0.25, 0.5, 0.75, 1, 2.5, 5, 7.5, 10))
	if err := errors.Join(counterErr, histogramErr); err != nil {
		otel.Handle(err)
	}
	return instruments{o.TracerProvider.Tracer(scope), o.Propagator, messages, duration}
}

// operation returns the attributes that a span shares with the metrics. queue is empty if the messages have several.
func operation(name, queue string) []attribute.KeyValue {
	attributes := []attribute.KeyValue{systemKey.String("regent"), operationNameKey.String(name), operationTypeKey.String(name)}
	if queue != "" {
		attributes = append(attributes, queueKey.String(queue))
	}
	return attributes
}

// finish ends a span and records its duration. It returns the attributes with that of the error, if any.
func (i instruments) finish(ctx context.Context, span trace.Span, began time.Time, attributes []attribute.KeyValue, err error) []attribute.KeyValue {
	if err != nil {
		kind := errorTypeKey.String(errorType(err))
		attributes = append(attributes, kind)
		span.SetAttributes(kind)
		span.RecordError(err)
		span.SetStatus(codes.Error, err.Error())
	}
	span.End()
	i.duration.Record(ctx, time.Since(began).Seconds(), metric.WithAttributes(attributes...))
	return attributes
}

// errorType returns the type of the innermost error, because a wrapper's type says nothing about the cause.
func errorType(err error) string {
	for cause := err; cause != nil; cause = errors.Unwrap(cause) {
		err = cause
	}
	return fmt.Sprintf("%T", err)
}
