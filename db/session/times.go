package session

import (
	"time"

	"github.com/jackc/pgx/v5/pgtype"
)

// Earliest and Latest are the bounds to which times, including infinity, are clamped, because RFC 3339 allows only
// four-digit years. The stored functions use the same bounds.
var (
	Earliest = time.Date(1, 1, 2, 0, 0, 0, 0, time.UTC)
	Latest   = time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC)
)

// HoldTimes makes a connection clamp every time it reads to between Earliest and Latest, so that a manually edited row
// cannot make a call fail.
func HoldTimes(types *pgtype.Map) {
	held := &pgtype.Type{Name: "timestamptz", OID: pgtype.TimestamptzOID, Codec: &clampedTimes{}}
	types.RegisterType(held)
	types.RegisterType(&pgtype.Type{Name: "_timestamptz", OID: pgtype.TimestamptzArrayOID, Codec: &pgtype.ArrayCodec{ElementType: held}})
}

// clampedTimes is a timestamptz codec that clamps values.
type clampedTimes struct{ pgtype.TimestamptzCodec }

func (c *clampedTimes) PlanScan(types *pgtype.Map, oid uint32, format int16, target any) pgtype.ScanPlan {
	if _, ok := target.(pgtype.TimestamptzScanner); !ok {
		return nil // pgx retries with a plan that wraps the target
	}
	return clampScan{c.TimestamptzCodec.PlanScan(types, oid, format, &pgtype.Timestamptz{})}
}

type clampScan struct{ pgtype.ScanPlan }

func (p clampScan) Scan(src []byte, target any) error {
	var read pgtype.Timestamptz
	if err := p.ScanPlan.Scan(src, &read); err != nil {
		return err
	}
	switch {
	case !read.Valid:
	case read.InfinityModifier == pgtype.Infinity, read.InfinityModifier == pgtype.Finite && read.Time.After(Latest):
		read = pgtype.Timestamptz{Time: Latest.Local(), Valid: true}
	case read.InfinityModifier == pgtype.NegativeInfinity, read.Time.Before(Earliest):
		read = pgtype.Timestamptz{Time: Earliest.Local(), Valid: true}
	}
	return target.(pgtype.TimestamptzScanner).ScanTimestamptz(read)
}
