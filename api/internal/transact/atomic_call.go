package transact

import (
	"github.com/google/uuid"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db/dberr"
)

// withEncryptionRetries repeats an all-or-nothing call for each queue whose encryption setting it assumed wrongly.
// queues has the queue of each group of messages, and call reports which groups it encrypted.
func (c *Committer) withEncryptionRetries(tenant uuid.UUID, queues []string, call func() (encrypted []bool, err error)) error {
	for range 1 + len(queues) {
		encrypted, err := call()
		list, k := element(dberr.From(err))
		if list != "p_sealed" || k >= len(queues) {
			return err
		}
		c.keyring.Queues.Correct(ident.QueueKey{Tenant: tenant, Queue: queues[k]}, encrypted[k])
		if err := c.keyring.RequireKey(); err != nil && !encrypted[k] {
			return err
		}
	}
	return batch.ErrBusy // the encryption settings keep changing
}
