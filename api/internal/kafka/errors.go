package kafka

import (
	"errors"
	"fmt"
	"net/http"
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

// classify returns the refusal with which a response reports err. A failure of the database is always one that clients
// retry, and never something that is missing. That includes an internal error, which an upgrade can cause.
//
// What a client does next decides whether an error loses, repeats or reorders records:
//
//	Produce
//	REQUEST_TIMED_OUT             Java and librdkafka send the batch again. librdkafka takes it as possibly stored, and
//	                              as stored if a later one succeeds. Both may have sent later ones: see batchOrder.
//	a closed connection           Both send every unanswered batch again.
//	UNKNOWN_TOPIC_OR_PARTITION    Both ask for metadata and send it again. As with Kafka, only idempotence keeps the order
//	                              if the topic appears meanwhile.
//	CORRUPT_MESSAGE               Both send it again.
//	MESSAGE_TOO_LARGE             Java splits a batch of several records and sends the parts. librdkafka fails it.
//	OUT_OF_ORDER_SEQUENCE_NUMBER  librdkafka stops for good if no earlier batch is missing. Otherwise it raises its epoch
//	                              and sends the unconfirmed batches of all partitions again, even stored ones. So this
//	                              must never follow a temporary failure. Java sends the batch again, or aborts.
//	INVALID_PRODUCER_EPOCH        A transactional librdkafka is fenced. Java fails the batch.
//	all others                    Both fail the batch, and with it a transaction: INVALID_RECORD, INVALID_TOPIC_EXCEPTION,
//	                              INVALID_REQUIRED_ACKS, INVALID_TXN_STATE, RECORD_LIST_TOO_LARGE, INVALID_TIMESTAMP,
//	                              TRANSACTION_ABORTABLE and a denied access.
//
//	Fetch
//	NOT_LEADER_OR_FOLLOWER        Both ask for metadata and fetch again, as after UNKNOWN_TOPIC_OR_PARTITION and
//	                              UNKNOWN_TOPIC_ID.
//	OFFSET_OUT_OF_RANGE           Both apply auto.offset.reset, which skips or repeats records.
//	all others                    Both report an error to the application, except that Java only logs UNKNOWN_SERVER_ERROR.
//
//	Groups, transactions and logins
//	COORDINATOR_NOT_AVAILABLE     Both look for the coordinator and ask again.
//	COORDINATOR_LOAD_IN_PROGRESS  Both ask again.
//	UNKNOWN_PRODUCER_ID           Java lets the application abort, as after INVALID_PRODUCER_ID_MAPPING.
//	PRODUCER_FENCED               Fatal for Java's producer, as are INVALID_TXN_STATE and UNKNOWN_SERVER_ERROR.
//	SASL_AUTHENTICATION_FAILED    Java gives up. After a closed connection, both log in again.
func (r *request) classify(err error) *refusal {
	var refused *refusal
	var busy *wire.Error
	switch failure := dberr.From(err); {
	case errors.As(err, &refused):
		return refused
	case errors.As(err, &busy):
		return &refusal{r.api.errors.unavailable, busy.Error()}
	case errors.Is(failure, dberr.ErrInvalid):
		return &refusal{kerr.InvalidRequest, failure.Message}
	case dberr.Retryable(err), dberr.Unknown(err), dberr.HTTPStatus(err) == http.StatusInternalServerError:
		return &refusal{r.api.errors.unavailable, failure.Message}
	default:
		return &refusal{kerr.UnknownServerError, failure.Message}
	}
}

// isTemporary reports whether err is a failure of the server, after which the client repeats its request.
func (r *request) isTemporary(err error) bool {
	return err != nil && r.classify(err).kind == r.api.errors.unavailable
}

// describe returns the code and message with which a response reports err, and logs it. subject is the topic or group.
func (r *request) describe(err error, subject string) (code int16, message *string) {
	if err == nil {
		return 0, nil
	}
	refused := r.classify(err)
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
