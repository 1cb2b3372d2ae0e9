package regent

import (
	"crypto/sha256"
	"encoding/hex"

	"github.com/google/uuid"
)

// newJobID returns an ID for a job that has none. By its form, which sql/functions/2_log/partition_choice/reserved_partitions.sql
// describes, an unordered queue stores the job in one of four partitions that no application's transaction holds.
func newJobID(queue string) string { return markID(uuid.Must(uuid.NewV7()), queue) }

// newGroupedID is newJobID for a job that is stored together with others. A push to one partition costs PostgreSQL half as
// much as a push to all, so all IDs from the same 128 ms select the same one, also in other processes and languages.
func newGroupedID(queue string) string {
	id := uuid.Must(uuid.NewV7())
	partition := id[4]&1<<1 | id[5]>>7
	id[8] = id[8]&0xcf | partition<<4
	return markID(id, queue)
}

func markID(id uuid.UUID, queue string) string {
	id[6] = id[6]&0x0f | 0x80
	sum := sha256.Sum256([]byte(queue))
	return id.String()[:33] + hex.EncodeToString(sum[:2])[:3]
}
