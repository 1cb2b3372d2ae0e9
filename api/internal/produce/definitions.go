package produce

import (
	"context"
	"encoding/json"
	"strings"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// A producer sends the definition of a task before its first job, because a push would create an ordinary queue. If that
// fails during an outage, the definition comes with the job instead. It is applied before the job is stored, and is
// spooled together with it, so that it does not matter which server's spool is replayed first.

// maxDefinition limits a definition, which is spooled with every request that has it.
const maxDefinition = 4096

// applyDefinitions applies the definitions of a request and removes them from it. It leaves them if the database is
// unavailable, and their messages are then spooled.
func (p *Producer) applyDefinitions(ctx context.Context, r *PushRequest, tenant uuid.UUID) error {
	for queue := range r.definitions {
		if p.unavailable.Load() {
			return nil
		}
		switch err := p.ensureQueue(ctx, tenant, queue, r.definitionOf(queue)); {
		case err == nil:
			delete(r.definitions, queue)
		case p.spool != nil && spoolable(err):
			p.unavailable.Store(true)
		case strings.HasPrefix(dberr.From(err).Code, "22"): // a data exception, such as for a huge number
			return wire.BadField("definition", "must be JSON that the type jsonb accepts")
		default:
			return err
		}
	}
	return nil
}

// definitionOf returns the definition that a queue has yet to get, or nil.
func (r *PushRequest) definitionOf(queue string) *spool.Definition {
	if text := r.definitions[queue]; text != "" {
		return &spool.Definition{Members: json.RawMessage(text), MayChangeLimits: r.MayChangeLimits}
	}
	return nil
}

func awaitsDefinition(b *pushBatch) bool {
	for _, entry := range b.Entries {
		if entry.Work.request.definitions[b.Key.Queue] != "" {
			return true
		}
	}
	return false
}

// replayDefinitions applies the definitions of spooled records. An invalid one does not keep its job from being stored.
func (p *Producer) replayDefinitions(ctx context.Context, records []*spool.Record) error {
	done := map[string]bool{}
	for _, r := range records {
		if r.Definition == nil || done[r.Queue] {
			continue
		}
		done[r.Queue] = true
		if err := p.ensureQueue(ctx, r.Tenant, r.Queue, r.Definition); err != nil && isTransient(err) {
			return err
		} else if err != nil {
			p.log.Warn("the database rejected the definition of a spooled job", "queue", r.Queue, "error", wire.Clip(err.Error(), 300))
		}
	}
	return nil
}

func (p *Producer) ensureQueue(ctx context.Context, tenant uuid.UUID, queue string, d *spool.Definition) error {
	return p.pool.Write(ctx, func(ctx context.Context, q db.Querier) error {
		_, err := q.EnsureJobQueue(ctx, db.EnsureJobQueueParams{Queue: queue, Definition: d.Members, WithoutLimits: !d.MayChangeLimits, TenantID: &tenant})
		return err
	})
}
