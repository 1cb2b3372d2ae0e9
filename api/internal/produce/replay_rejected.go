package produce

import (
	"context"
	"errors"
	"net/http"
	"slices"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// errLostKey rejects a record whose key this server no longer has.
var errLostKey = wire.NewError(http.StatusConflict, "", "it was encrypted with a key that is missing from REGENT_ENCRYPTION_KEYS")

// errNeedsKey rejects a record whose queue has become encrypted.
var errNeedsKey = wire.NewError(http.StatusConflict, "", "its queue is encrypted, and this server has no QUEEN_ENCRYPTION_KEY")

// checkKeys returns errLostKey if a payload cannot be decrypted.
func (p *Producer) checkKeys(records []*spool.Record) error {
	for _, r := range records {
		for i := range r.Items {
			if r.Items[i].Encrypted && !p.keyring.For(r.Tenant).CanDecrypt(r.Items[i].Payload) {
				return errLostKey
			}
		}
	}
	return nil
}

// handleRejection handles the only record of a rejected chunk. It holds a record that needs a key,
// and moves any other to the failed directory after maxRejections attempts.
func (p *Producer) handleRejection(ctx context.Context, c *spool.Chunk, cause error) error {
	record, rejections := c.Records[0], c.CountRejection()
	if queue := record.Key().QueueKey; dberr.From(cause).Code == "QN409" {
		// The queue's encryption may have changed, so the next attempt asks.
		p.keyring.Queues.Correct(queue, p.keyring.HasKey())
	}
	log := p.log.With("file", c.Path(), "position", c.From, "error", wire.Clip(cause.Error(), 300))
	switch {
	case p.needsKey(cause):
		if copied, err := p.spool.Hold(c); err != nil || !copied {
			return err
		}
		log.Error("a spooled push needs an encryption key that this server does not have, it is held until a start with the key")
	case rejections < maxRejections:
		return nil
	default:
		log.Error("the database rejected a spooled push, it was moved to the failed directory")
		if err := p.spool.Reject(c, cause, p.failedItems(ctx, record)); err != nil {
			return err
		}
	}
	return p.storeAndAdvance(ctx, c, nil)
}

// needsKey reports whether a rejected record will succeed after a restart with the right key.
func (p *Producer) needsKey(err error) bool {
	return errors.Is(err, errLostKey) || errors.Is(err, errNeedsKey) || !p.keyring.HasKey() && dberr.From(err).Code == "QN409"
}

// failedItems returns the messages of a rejected record as plaintext, or encrypted if their queue
// is and there is a key.
func (p *Producer) failedItems(ctx context.Context, r *spool.Record) (items []spool.FailedItem) {
	encrypted := p.isEncrypted(ctx, r.Key().QueueKey)
	for i := range r.Items {
		item := spool.FailedItem{TransactionID: r.Items[i].TransactionID, Key: r.Items[i].Key, Headers: r.Items[i].Headers, Payload: r.Items[i].Payload}
		switch {
		case !encrypted:
			item.Payload = p.plaintext(r, &r.Items[i])
		case !r.Items[i].Encrypted && p.keyring.HasKey():
			item.Payload = p.keyring.For(r.Tenant).Encrypt(item.Payload)
		}
		items = append(items, item)
	}
	return items
}

// isEncrypted asks the database whether a queue is encrypted. It returns true on error.
func (p *Producer) isEncrypted(ctx context.Context, queue ident.QueueKey) bool {
	found := true
	err := p.pool.Read(ctx, func(ctx context.Context, q db.Querier) error {
		rows, err := q.ListEncryptedQueues(ctx)
		found = slices.Contains(rows, db.EncryptedQueueRow{TenantID: queue.Tenant, Queue: queue.Queue})
		return err
	})
	return err != nil || found
}
