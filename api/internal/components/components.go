// Package components lists the parts of a server. Package api creates and connects them, and package apitest gives
// tests access to them, which must not require an exported name in package api.
package components

import (
	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/following"
	"regent.local/regent/api/internal/kafka"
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

// Set holds the components of one server.
type Set struct {
	Pool      *pool.Pool
	Auth      *auth.Authenticator
	Budget    *admission.Budget
	Keyring   *encryption.Keyring
	Spool     *spool.Spool // nil without FILE_BUFFER_DIR
	Pause     *pause.Flags
	Waiting   *waiting.Tracker
	Following *following.Tracker
	Notifier  *notify.Notifier
	Producer  *produce.Producer
	Committer *transact.Committer
	Consumer  *consume.Consumer
	Kafka     *kafka.Listener
	Quota     *quota.Gate
	KV        *kv.Store
	Counters  *metrics.Counters
	Collector *metrics.Collector
	Exporter  *metrics.Exporter
	OpenAPI   *huma.OpenAPI

	// Drain begins to stop the server: it fails the readiness probe and ends waiting pops.
	Drain func()
}

// Owner is embedded in a type whose Set is available through Of. It adds no exported field or method to that type.
type Owner struct{ set *Set }

// Own returns the Owner of set.
func Own(set *Set) Owner { return Owner{set} }

func (o Owner) components() *Set { return o.set }

// Of returns the components of a value that embeds Owner, such as an api.Server.
func Of(owner interface{ components() *Set }) *Set { return owner.components() }
