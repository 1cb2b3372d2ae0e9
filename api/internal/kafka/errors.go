package kafka

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"

	"regent.local/regent/api/wire"
	"regent.local/regent/db/dberr"
)

// refusal is an error with the code that Kafka has for it. Its message names the remedy.
type refusal struct {
	kind    *kerr.Error
	message string
}

func (e *refusal) Error() string { return e.message }

func refuse(kind *kerr.Error, format string, args ...any) error {
	return &refusal{kind, fmt.Sprintf(format, args...)}
}

var errorsByName = func() map[string]*kerr.Error {
	named := map[string]*kerr.Error{}
	for code := int16(1); code < 200; code++ {
		kind := kerr.TypedErrorForCode(code)
		named[kind.Message] = kind
	}
	return named
}()

// refusalOf returns the error that a stored function has reported by its name in Kafka, or nil.
func refusalOf(name, message *string) error {
	switch {
	case name == nil:
		return nil
	case errorsByName[*name] == nil:
		return fmt.Errorf("a stored function returned the unknown error %s", *name)
	case message == nil:
		return &refusal{errorsByName[*name], errorsByName[*name].Description}
	}
	return &refusal{errorsByName[*name], *message}
}

// describe returns the code and message with which a response reports err, and logs it. subject is the topic or group.
// A failure of the database is always reported as one that clients retry, and never as something that is missing.
func (r *request) describe(err error, subject string) (code int16, message *string) {
	if err == nil {
		return 0, nil
	}
	var refused *refusal
	var busy *wire.Error
	switch failure := dberr.From(err); {
	case errors.As(err, &refused):
	case errors.As(err, &busy):
		refused = &refusal{r.api.errors.unavailable, busy.Error()}
	case errors.Is(failure, dberr.ErrInvalid):
		refused = &refusal{kerr.InvalidRequest, failure.Message}
	case errors.Is(failure, dberr.ErrUnavailable), errors.Is(failure, dberr.ErrRetry), dberr.Unknown(err):
		refused = &refusal{r.api.errors.unavailable, failure.Message}
	default:
		refused = &refusal{kerr.UnknownServerError, failure.Message}
	}
	r.stats.errors.WithLabelValues(refused.kind.Message).Inc()
	r.logRefusal("refused a Kafka request", err, "request", r.key.Name(), "code", refused.kind.Message,
		"name", wire.Clip(subject, 300), "client", wire.Clip(r.clientID, 300))
	return refused.kind.Code, &refused.message
}

// code is describe for a response that has no message.
func (r *request) code(err error, subject string) int16 {
	code, _ := r.describe(err, subject)
	return code
}

// refusalLog limits the log lines about refusals, which clients repeat quickly.
type refusalLog struct {
	mu     sync.Mutex
	since  time.Time
	logged map[string]bool
}

// admits reports whether a text should be logged: each once in ten seconds, and at most fifty in that time.
func (l *refusalLog) admits(text string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.since) > 10*time.Second {
		l.since, l.logged = time.Now(), map[string]bool{}
	}
	if l.logged[text] || len(l.logged) == 50 {
		return false
	}
	l.logged[text] = true
	return true
}

func (c *connection) logRefusal(event string, err error, attrs ...any) {
	if reason := wire.Clip(err.Error(), 500); c.refusals.admits(fmt.Sprint(reason, attrs)) {
		c.Log.Warn(event, append(attrs, "address", c.socket.RemoteAddr().String(), "reason", reason)...)
	}
}

type stats struct {
	connections      prometheus.Gauge
	requests, errors *prometheus.CounterVec
}

func newStats() stats {
	return stats{
		prometheus.NewGauge(prometheus.GaugeOpts{Name: "queen_kafka_connections", Help: "Open connections of Kafka clients."}),
		prometheus.NewCounterVec(prometheus.CounterOpts{Name: "queen_kafka_requests_total", Help: "Kafka requests."}, []string{"request"}),
		prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "queen_kafka_errors_total", Help: "Topics, partitions and groups for which a Kafka request was refused or failed.",
		}, []string{"code"}),
	}
}

// Collectors returns the listener's metrics.
func (l *Listener) Collectors() []prometheus.Collector {
	return []prometheus.Collector{l.stats.connections, l.stats.requests, l.stats.errors}
}
