package transact

import (
	"context"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db/dberr"
)

// withEncryption makes an all-or-nothing call that stores payloads, and repeats it for each queue whose encryption has
// just changed. queues has the queue of each group of messages.
func (c *Committer) withEncryption(ctx context.Context, tenant uuid.UUID, queues []string, call func(encryption.Encrypted[string]) error) error {
	for range 1 + len(queues) {
		encrypted, err := c.keyring.EncryptedQueues(ctx, tenant, queues)
		if err == nil && len(encrypted) > 0 {
			err = c.keyring.RequireKey()
		}
		if err != nil {
			return err
		}
		err = call(encrypted)
		list, k := element(dberr.From(err))
		if list != "p_sealed" || k >= len(queues) {
			return err
		}
		c.keyring.Queues.Correct(ident.QueueKey{Tenant: tenant, Queue: queues[k]}, encrypted[queues[k]])
	}
	return batch.ErrBusy // the encryption settings keep changing
}
