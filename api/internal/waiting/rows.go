package waiting

import "regent.local/regent/db"

// Messages counts the messages in rows.
func Messages(rows []db.SliceRow) (n int) {
	for i := range rows {
		n += len(rows[i].Payloads)
	}
	return n
}

// Partitions counts the partitions in rows.
func Partitions(rows []db.SliceRow) (n int) {
	for ; len(rows) > 0; rows = rows[SamePartition(rows):] {
		n++
	}
	return n
}

// SamePartition counts the leading rows that belong to one partition.
func SamePartition(rows []db.SliceRow) int {
	n := 1
	for n < len(rows) && rows[n].PartitionID == rows[0].PartitionID {
		n++
	}
	return n
}

// The lease modes of a claim.
const (
	SharedLease    = "shared"   // one lease, and one batch for all partitions
	NoLease        = "none"     // like SharedLease, with autoAck
	SeparateLeases = "separate" // a lease and a batch for each partition
	LeasesAhead    = "ahead"    // like SeparateLeases, but the consumer may not start them at once
)

// IsFull reports whether a claim reached its limit on partitions or messages.
func IsFull(args db.ClaimParams, rows []db.SliceRow) bool {
	if len(rows) == 0 {
		return false
	}
	sharesBatch := args.LeaseMode == SharedLease || args.LeaseMode == NoLease
	return Partitions(rows) == int(args.MaxPartitions) || sharesBatch && Messages(rows) >= int(args.Batch)
}
