package encryption

import (
	"context"
	"slices"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// Database is the part of the connection pool that a Keyring uses.
type Database interface {
	Read(context.Context, func(context.Context, db.Querier) error) error
	Write(context.Context, func(context.Context, db.Querier) error) error
}

// Encrypted is the set of those queues or partitions of a call that are encrypted.
type Encrypted[K comparable] map[K]bool

// EncryptedQueues returns which of a tenant's queues are encrypted. Call it before each write of payloads, and without
// a current key send none for these queues: PostgreSQL can log the arguments even of a call that it refuses.
//
// A server with a key never assumes that a queue is unencrypted. One without a key relies on its list of encrypted
// queues, so that an installation without encryption makes no additional call.
func (r *Keyring) EncryptedQueues(ctx context.Context, tenant uuid.UUID, queues []string) (Encrypted[string], error) {
	encrypted := Encrypted[string]{}
	var uncertain []string
	for _, name := range queues {
		queue := ident.QueueKey{Tenant: tenant, Queue: name}
		if r.HasKey() && r.Queues.IsEncrypted(queue) {
			encrypted[name] = true
		} else if r.HasKey() || r.Queues.checkPlaintext(queue) != nil {
			uncertain = append(uncertain, name)
		}
	}
	if uncertain == nil {
		return encrypted, nil
	}
	slices.Sort(uncertain)
	found, err := r.findEncrypted(ctx, db.FindEncryptedParams{Queues: slices.Compact(uncertain), TenantID: tenant})
	for _, row := range found {
		encrypted[row.Queue] = true
	}
	return encrypted, err
}

// EncryptedPartitions is EncryptedQueues for a write that names partitions, such as that of outputs.
func (r *Keyring) EncryptedPartitions(ctx context.Context, tenant uuid.UUID, partitions []uuid.UUID) (Encrypted[uuid.UUID], error) {
	encrypted := Encrypted[uuid.UUID]{}
	if len(partitions) == 0 || !r.HasKey() && r.Queues.isAllPlaintext() {
		return encrypted, nil
	}
	found, err := r.findEncrypted(ctx, db.FindEncryptedParams{PartitionIds: partitions, TenantID: tenant})
	for _, row := range found {
		encrypted[*row.PartitionID] = true
	}
	return encrypted, err
}

func (r *Keyring) findEncrypted(ctx context.Context, args db.FindEncryptedParams) (found []db.EncryptedTargetRow, err error) {
	err = r.Database.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		found, err = q.FindEncrypted(ctx, args)
		return err
	})
	for _, row := range found {
		r.Queues.MarkEncrypted(ident.QueueKey{Tenant: args.TenantID, Queue: row.Queue})
	}
	return found, err
}
