package waiting

import (
	"encoding/binary"
	"encoding/hex"
	"slices"

	"regent.local/regent/db"
)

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

// Leases counts the leases in rows, once for each of their partitions.
func Leases(rows []db.SliceRow) (n int) {
	for length := 0; len(rows) > 0; rows = rows[length:] {
		if length = SameLease(rows); leasesEachMessage(rows[0]) {
			n += Messages(rows[:length])
		} else {
			n++
		}
	}
	return n
}

// SameLease counts the leading rows that belong to one partition and lease.
func SameLease(rows []db.SliceRow) int {
	n := 1
	for n < len(rows) && rows[n].PartitionID == rows[0].PartitionID && rows[n].LeaseID == rows[0].LeaseID {
		n++
	}
	return n
}

// IsUnordered reports whether a lease is on the open messages of an unordered queue. open_leases.sql describes its id.
func IsUnordered(lease string) bool { return len(lease) == 36 && lease[14] == '8' }

func leasesEachMessage(row db.SliceRow) bool {
	return IsUnordered(row.LeaseID) && row.LeaseID[15:18] == "001"
}

// SplitLeases gives each message that has a lease of its own a row with that lease, as _message_lease does.
func SplitLeases(rows []db.SliceRow) []db.SliceRow {
	if !slices.ContainsFunc(rows, leasesEachMessage) {
		return rows
	}
	split := make([]db.SliceRow, 0, Messages(rows))
	for _, row := range rows {
		if !leasesEachMessage(row) {
			split = append(split, row)
			continue
		}
		for i := range row.Payloads {
			one := OneMessage(row, i)
			one.LeaseID = messageLease(row.LeaseID, one.FirstOffset)
			split = append(split, one)
			row.Skipped = nil
		}
	}
	return split
}

// OneMessage returns a row with only message i of another.
func OneMessage(row db.SliceRow, i int) db.SliceRow {
	offset := row.FirstOffset + int64(i)
	if row.Offsets != nil {
		offset = row.Offsets[i]
	}
	row.FirstOffset, row.LastOffset, row.Offsets = offset, offset, nil
	row.Payloads, row.TransactionIds, row.Keys = only(row.Payloads, i), only(row.TransactionIds, i), only(row.Keys, i)
	row.TraceIds, row.ProducerSubs, row.Headers = only(row.TraceIds, i), only(row.ProducerSubs, i), only(row.Headers, i)
	return row
}

// messageLease replaces the offset in the id of a lease.
func messageLease(lease string, offset int64) string {
	var bytes [8]byte
	binary.BigEndian.PutUint64(bytes[:], uint64(offset))
	id := append(make([]byte, 0, 36), lease...)
	hex.Encode(id[:8], bytes[2:6])
	hex.Encode(id[9:13], bytes[6:])
	return string(id)
}

// only returns element i of a column that may be absent.
func only[T any](column []T, i int) []T {
	if i >= len(column) {
		return nil
	}
	return column[i : i+1]
}

// The lease modes of a claim.
const (
	SharedLease    = "shared"   // one lease, and one batch for all partitions
	NoLease        = "none"     // like SharedLease, with autoAck
	SeparateLeases = "separate" // a lease and a batch for each partition
	LeasesAhead    = "ahead"    // like SeparateLeases, but the consumer may not start them at once
)

// IsFull reports whether a claim reached its limit on leases or messages.
func IsFull(args db.ClaimParams, rows []db.SliceRow) bool {
	if len(rows) == 0 {
		return false
	}
	sharesBatch := args.LeaseMode == SharedLease || args.LeaseMode == NoLease
	return Leases(rows) == int(args.MaxPartitions) || sharesBatch && Messages(rows) >= int(args.Batch)
}
