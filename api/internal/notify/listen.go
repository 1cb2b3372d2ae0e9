package notify

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/panics"
	"regent.local/regent/db/session"
)

// echoTimeout is how long this server's own greeting may take to arrive.
const echoTimeout = 5 * time.Second

// Handlers receives the events of Listen. All fields are required.
type Handlers struct {
	Connected func() // after each connect; earlier notifications are lost
	Pushed    func()
	Written   func(partition uuid.UUID, endOffset int64) // a hint; the id is nil if it names no partition
	Deleted   func(hash string)
	Encrypted func(hash string)
	Stopped   func(notice string)
}

// Listen receives notifications on a dedicated connection until ctx ends. An empty url selects the
// pool's database. It logs a warning if nothing arrives, as happens behind a pooler.
func (n *Notifier) Listen(ctx context.Context, url string, on Handlers) {
	config, err := n.listenConfig(url)
	if err != nil {
		n.log.ErrorContext(ctx, "cannot listen for other servers", "error", wire.Clip(err.Error(), 300))
		return
	}
	var checks sync.WaitGroup
	defer checks.Wait()
	session.Listener{
		Config: config.ConnConfig, BeforeConnect: config.BeforeConnect,
		Connected: func(ctx context.Context) {
			n.log.DebugContext(ctx, "listening for other servers")
			on.Connected()
			before := n.Echoes()
			n.greet()
			checks.Go(func() { panics.Restart(ctx, n.log, func(ctx context.Context) { n.keepAnnounced(ctx, before) }) })
			checks.Go(func() { panics.Restart(ctx, n.log, func(ctx context.Context) { n.keepHinted(ctx, before) }) })
			checks.Go(func() { panics.Restart(ctx, n.log, n.keepPeersChecked) })
			checks.Go(func() {
				if pool.Sleep(ctx, echoTimeout) && n.Echoes() == before {
					n.log.WarnContext(ctx, "the listening connection receives nothing; if it goes through a pooler, set REGENT_LISTEN to a direct one; until then, pushes through other servers are found up to 20 ms later")
				}
			})
		},
		Heard: func(payload string) {
			switch event, hash := n.receive(payload); event {
			case eventPush:
				on.Pushed()
			case eventWritten:
				on.Written(parseHint(hash))
			case eventDeleted:
				on.Deleted(hash)
			case eventEncrypted:
				on.Encrypted(hash)
			case eventStopped:
				on.Stopped(hash)
			}
		},
		Lost: func(err error) {
			n.log.WarnContext(ctx, "lost the listening connection", "error", wire.Clip(connect.Conceal(url, err).Error(), 300))
		},
	}.Run(ctx)
}

// Echoes returns how many of its own notifications this server has received.
func (n *Notifier) Echoes() int64 { return n.echoes.Load() }

// receive updates the peers and the announcements from a notification. It returns the event and hash if the notification
// is about a queue. For a hint or a stop, the rest of the payload takes the place of the hash.
func (n *Notifier) receive(payload string) (event, hash string) {
	event, rest, _ := strings.Cut(payload, " ")
	from, hash, _ := strings.Cut(rest, " ")
	switch {
	case event == eventWritten:
		n.hints.count()
		return event, rest
	case from == n.id:
		n.echoes.Add(1)
		raise(n.announcements.echoed)
	case event == eventChanged:
		n.announcements.changed()
	case event == eventPoll:
		n.announcements.interrupt()
	}
	if event == eventHello {
		n.mu.Lock()
		n.heardHello = true
		n.mu.Unlock()
	}
	if from == n.id || from == "" {
		return "", ""
	}
	if event == eventEncrypted && hash != "" {
		return event, hash
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	switch event {
	case eventHello:
		n.peers[from] = 0
		n.events = append(n.events, eventHere+" "+n.id)
		n.signal()
	case eventHere:
		n.peers[from] = 0
	case eventBye:
		delete(n.peers, from)
	case eventPush, eventDeleted, eventStopped:
		n.peers[from] = 0
		if hash != "" {
			return event, hash
		}
	}
	return "", ""
}

func (n *Notifier) listenConfig(url string) (config *pgxpool.Config, err error) {
	if url == "" {
		config = n.pool.Pgx().Config()
	} else if config, err = connect.Parse(url, connect.Options{}); err != nil {
		return nil, fmt.Errorf("read REGENT_LISTEN: %w", err)
	}
	params := config.ConnConfig.RuntimeParams
	params["application_name"] = cmp.Or(params["application_name"], "regent") + " listen"
	return config, nil
}
