// Package httpapi defines the HTTP routes, their middleware and the OpenAPI document. Each resource
// has a handler type with only the components it needs. Handlers validate input and format
// responses; the stored functions make all other decisions.
//
// Every route has inputRules, which warn of input that it does not use, or refuse the request if ignoring that could do harm.
//
// Some limits only guard the server's memory, and so are not in docs/reference/limits.md. Outside payloads and values, an
// object in a configure, timer, trace or stream cycle request has at most 10,000 members. A worker's report has at most
// 10,000 tasks and as many schedules. An administrative request has at most 1,000,000 JSON tokens, and so has an enqueue
// outside the payloads of its jobs.
package httpapi

import (
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
	"golang.org/x/sync/semaphore"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/following"
	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/pause"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/internal/transact"
	"regent.local/regent/api/internal/waiting"
)

// Config configures the handlers.
type Config struct {
	Version, Commit  string
	MaxBodyBytes     int64
	MaxItems         int
	MaxKVValueBytes  int
	MaxScheduleBytes int // of its payload
	BodyTimeout      time.Duration
	AcquireTimeout   time.Duration
	PopTimeout       time.Duration // for a waiting pop that sets none
	SubscriptionMode string        // for a pop that sets none
	MaxReplicaLag    time.Duration // readiness limit on a standby; 0 is none
	ReadOnly         bool
	CORSOrigins      []string
	AuthRequired     bool
	Loopback         bool // the server listens only on a loopback address
}

// Deps holds the components that the handlers use. Only Spool may be nil.
type Deps struct {
	Pool      *pool.Pool
	Auth      *auth.Authenticator
	Budget    *admission.Budget
	Producer  *produce.Producer
	Committer *transact.Committer
	Consumer  *consume.Consumer
	KV        *kv.Store
	Quota     *quota.Gate
	Keyring   *encryption.Keyring
	Spool     *spool.Spool
	Pause     *pause.Flags
	Waiting   *waiting.Tracker
	Following *following.Tracker
	Notifier  *notify.Notifier
	Counters  *metrics.Counters
	Collector *metrics.Collector
	Exporter  *metrics.Exporter
	Log       *slog.Logger
	Stopping  <-chan struct{} // closed when the server begins to stop
}

// New returns the handler for all routes, and their OpenAPI document.
func New(cfg Config, deps Deps) (http.Handler, *huma.OpenAPI, error) {
	b := &base{cfg: cfg, pool: deps.Pool, log: deps.Log}
	api := newRouter(b)
	for _, r := range resources(b, deps) {
		r.register(api)
	}
	document := api.OpenAPI()
	documentAccess(document)
	finish(document)
	if err := addExamples(document); err != nil {
		return nil, nil, err
	}
	b.serveDocuments(api)
	handler := b.authorize(deps.Auth, api, b.rejectWrites(api, b.admit(deps.Budget, compress(endWithNewline(api)))))
	return b.checkRequest(b.protectBrowsers(api.methods(), handler)), document, nil
}

// resource is a group of related routes.
type resource interface{ register(*router) }

func resources(b *base, d Deps) []resource {
	replays := &replayer{b, d.Keyring, d.Waiting, d.Notifier}
	return []resource{
		&pushHandler{b, d.Producer},
		&popHandler{b, d.Consumer},
		&stopHandler{d.Consumer, d.Notifier},
		&waitHandler{b, d.Waiting},
		&ackHandler{b, d.Consumer},
		&leaseHandler{b, d.Consumer},
		&transactionHandler{b, d.Committer},
		&timerHandler{b, d.Keyring, d.Committer, d.Counters},
		&scheduleHandler{b, d.Committer, d.Keyring},
		&healthHandler{b, d.Producer, d.Stopping},
		&metricsHandler{d.Collector, d.Exporter},
		&analyticsHandler{b},
		&storedStatsHandler{b},
		&taskStatsHandler{b, d.Keyring},
		&systemHandler{b},
		&queueHandler{b, d.Keyring, d.Waiting, d.Notifier},
		&definitionHandler{b, d.Committer, d.Producer},
		&workerHandler{b, d.Committer},
		&inspectHandler{b, d.Keyring},
		&retentionHandler{b},
		&actionPreviewHandler{b},
		&sinkHandler{b},
		&kvHandler{b, d.KV},
		&kvSwitchHandler{b, d.Quota},
		&deadLetterHandler{replays},
		&letterSearchHandler{b, d.Keyring},
		&letterBulkHandler{replays},
		&messageHandler{replays},
		&searchHandler{b, d.Keyring},
		&exportHandler{b, d.Keyring},
		&latestHandler{b, d.Keyring},
		&fetchHandler{b, d.Keyring, d.Stopping},
		&changedHandler{b},
		&streamQueryHandler{b, d.Keyring},
		&streamHandler{b, d.Committer, d.Keyring},
		&groupHandler{b, d.Keyring, d.Waiting, d.Notifier},
		&controlHandler{b, d.Waiting},
		&jobHandler{b, d.Keyring, d.Waiting},
		&jobUpdateHandler{&jobHandler{b, d.Keyring, d.Waiting}, d.Following, d.Stopping},
		&emitHandler{b, d.Keyring},
		&enqueueHandler{b, d.Committer},
		&jobListHandler{b, d.Keyring},
		&jobSearchHandler{b, d.Keyring, d.Waiting, d.Notifier},
		&jobQueryHandler{b, d.Keyring},
		&jobWorkerHandler{b, d.Keyring},
		&journalHandler{b, d.Keyring},
		&jobRedriveHandler{replays},
		&journalWorkerHandler{&journalHandler{b, d.Keyring}, d.Committer},
		&traceHandler{b},
		&maintenanceHandler{b, d.Pause, d.Spool, d.Producer},
		&statsHandler{b, semaphore.NewWeighted(1)},
		&statusHandler{b, d.Spool, d.Producer},
		&identityHandler{b},
	}
}

// newAPI returns a Huma API that speaks only JSON and has none of Huma's own routes or hooks.
func newAPI(cfg Config, mux humago.Mux) huma.API {
	config := huma.DefaultConfig("Regent", cfg.Version)
	config.Info.Description = "A job queue and message log inside PostgreSQL, over HTTP. Pushed messages are durable when the response arrives. Each group receives every message at least once, and on an ordered queue each partition in order."
	config.Info.License = &huma.License{Name: "Apache-2.0"}
	config.Servers = []*huma.Server{{URL: "/", Description: "The server that offers this document."}}
	config.Tags = []*huma.Tag{
		{Name: "messages", Description: "Push, pop, acknowledge."},
		{Name: "jobs", Description: "Enqueue jobs, get their status, and cancel or retry them."},
		{Name: "timers", Description: "Schedule messages for later."},
		{Name: "schedules", Description: "Push messages at the times of a cron expression."},
		{Name: "queues", Description: "Configure, list and delete queues."},
		{Name: "streams", Description: "Keep state that commits together with acks and pushes."},
		{Name: "kv", Description: "Read and write the key-value store."},
		{Name: "browse", Description: "Read messages and their traces without consuming them."},
		{Name: "dead letters", Description: "List, redrive and delete dead letters."},
		{Name: "groups", Description: "Inspect, move and delete consumer groups."},
		{Name: "numbers", Description: "Message counts, backlog and throughput."},
		{Name: "operations", Description: "Health of this process and of its database."},
	}
	config.CreateHooks, config.Transformers = nil, nil
	config.OpenAPIPath, config.DocsPath, config.SchemasPath = "", "", ""
	config.AllowAdditionalPropertiesByDefault = true
	config.Formats = map[string]huma.Format{"application/json": {Marshal: writeJSON, Unmarshal: readTypedBody}}
	config.DefaultFormat = "application/json"
	api := humago.New(mux, config)
	documentErrors(api.OpenAPI())
	api.UseMiddleware(rejectKeyQuery)
	return api
}

func writeJSON(w io.Writer, value any) error {
	encoder := json.NewEncoder(w)
	encoder.SetEscapeHTML(false)
	return encoder.Encode(value)
}
