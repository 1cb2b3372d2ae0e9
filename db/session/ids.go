package session

import (
	"fmt"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5/pgtype"
)

// PlainIDs makes a connection encode and decode UUIDs directly as 16 bytes, and convert lists of UUIDs and
// strings without reflection. By default pgx converts each UUID to text, which dominates the cost of a call with many
// small messages.
func PlainIDs(types *pgtype.Map) {
	plain := &pgtype.Type{Name: "uuid", OID: pgtype.UUIDOID, Codec: plainIDs{}}
	types.RegisterType(plain)
	types.RegisterType(&pgtype.Type{Name: "_uuid", OID: pgtype.UUIDArrayOID, Codec: &pgtype.ArrayCodec{ElementType: plain}})
	for _, oid := range []uint32{pgtype.TextArrayOID, pgtype.VarcharArrayOID} {
		if general, _ := types.TypeForOID(oid); general != nil {
			if codec, ok := general.Codec.(*pgtype.ArrayCodec); ok {
				types.RegisterType(&pgtype.Type{Name: general.Name, OID: oid, Codec: plainTexts{codec}})
			}
		}
	}
	types.TryWrapEncodePlanFuncs = append([]pgtype.TryWrapEncodePlanFunc{wrapIDs}, types.TryWrapEncodePlanFuncs...)
}

// plainIDs is the codec of uuid.
type plainIDs struct{ pgtype.UUIDCodec }

func (c plainIDs) PlanEncode(types *pgtype.Map, oid uint32, format int16, value any) pgtype.EncodePlan {
	if _, ok := value.(uuid.UUID); ok && format == pgtype.BinaryFormatCode {
		return encodeID{}
	}
	return c.UUIDCodec.PlanEncode(types, oid, format, value)
}

func (c plainIDs) PlanScan(types *pgtype.Map, oid uint32, format int16, target any) pgtype.ScanPlan {
	if _, ok := target.(*uuid.UUID); ok && format == pgtype.BinaryFormatCode {
		return scanID{}
	}
	return c.UUIDCodec.PlanScan(types, oid, format, target)
}

type encodeID struct{}

func (encodeID) Encode(value any, buf []byte) ([]byte, error) {
	id := value.(uuid.UUID)
	return append(buf, id[:]...), nil
}

type scanID struct{}

// Scan leaves the target unchanged for NULL, as uuid.UUID does.
func (scanID) Scan(src []byte, target any) error {
	if src == nil {
		return nil
	}
	id := target.(*uuid.UUID)
	if len(src) != len(id) {
		return fmt.Errorf("an id has %d bytes", len(src))
	}
	copy(id[:], src)
	return nil
}

func wrapIDs(value any) (plan pgtype.WrappedEncodePlanNextSetter, next any, ok bool) {
	ids, ok := value.([]uuid.UUID)
	return &encodeIDs{}, pgtype.FlatArray[uuid.UUID](ids), ok
}

type encodeIDs struct{ pgtype.EncodePlan }

func (p *encodeIDs) SetNext(next pgtype.EncodePlan) { p.EncodePlan = next }

func (p *encodeIDs) Encode(value any, buf []byte) ([]byte, error) {
	return p.EncodePlan.Encode(pgtype.FlatArray[uuid.UUID](value.([]uuid.UUID)), buf)
}
