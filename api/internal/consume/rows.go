package consume

import (
	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// messages counts the messages in rows.
func messages(rows []db.PopRow) (n int) {
	for i := range rows {
		n += len(rows[i].Payloads)
	}
	return n
}

// partitions counts the partitions in rows.
func partitions(rows []db.PopRow) (n int) {
	for len(rows) > 0 {
		rows = rows[samePartition(rows):]
		n++
	}
	return n
}

// samePartition counts the leading rows that belong to one partition.
func samePartition(rows []db.PopRow) int {
	n := 1
	for n < len(rows) && rows[n].PartitionID == rows[0].PartitionID {
		n++
	}
	return n
}

// messageID returns the id of message i of a row.
func messageID(row *db.PopRow, i int) uuid.UUID {
	return ident.FrameID(row.IDBase, OffsetOf(row, i)-row.SegmentBase)
}

// OffsetOf returns the offset of message i of a row.
func OffsetOf(row *db.PopRow, i int) int64 {
	if row.Offsets != nil {
		return row.Offsets[i]
	}
	return row.FirstOffset + int64(i)
}

// TransactionID returns the id that acknowledges message i of a row.
func TransactionID(row *db.PopRow, i int) string {
	if given := codec.At(row.TransactionIds, i); given != nil {
		return *given
	}
	return messageID(row, i).String()
}
