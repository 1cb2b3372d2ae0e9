package consume

import (
	"github.com/google/uuid"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// messageID returns the id of message i of a row.
func messageID(row *db.SliceRow, i int) uuid.UUID {
	k := OffsetOf(row, i) - row.SegmentBase
	if k >= 0 && k < int64(len(row.MessageIds)) {
		return row.MessageIds[k]
	}
	return ident.FrameID(row.IDBase, k)
}

// OffsetOf returns the offset of message i of a row.
func OffsetOf(row *db.SliceRow, i int) int64 {
	if row.Offsets != nil {
		return row.Offsets[i]
	}
	return row.FirstOffset + int64(i)
}

// TransactionID returns the id that acknowledges message i of a row.
func TransactionID(row *db.SliceRow, i int) string {
	if given := codec.At(row.TransactionIds, i); given != nil {
		return *given
	}
	return messageID(row, i).String()
}
