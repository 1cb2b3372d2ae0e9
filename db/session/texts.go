package session

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5/pgtype"
)

// plainTexts is the codec of text[] and varchar[]. It converts the binary format directly, because the general codec
// allocates twice for each element and grows its buffer step by step. These arrays carry the messages.
type plainTexts struct{ *pgtype.ArrayCodec }

func (c plainTexts) PlanEncode(types *pgtype.Map, oid uint32, format int16, value any) pgtype.EncodePlan {
	switch value.(type) {
	case []string, []*string:
		if format == pgtype.BinaryFormatCode {
			return encodeTexts{c.ElementType.OID}
		}
	}
	return c.ArrayCodec.PlanEncode(types, oid, format, value)
}

func (c plainTexts) PlanScan(types *pgtype.Map, oid uint32, format int16, target any) pgtype.ScanPlan {
	switch target.(type) {
	case *[]string, *[]*string:
		if format == pgtype.BinaryFormatCode {
			return scanTexts{}
		}
	}
	return c.ArrayCodec.PlanScan(types, oid, format, target)
}

const nullLength = 0xffffffff

type encodeTexts struct{ elementOID uint32 }

func (p encodeTexts) Encode(value any, buf []byte) ([]byte, error) {
	if list, ok := value.([]string); ok {
		return appendTexts(buf, p.elementOID, list, func(s *string) *string { return s }), nil
	}
	return appendTexts(buf, p.elementOID, value.([]*string), func(s **string) *string { return *s }), nil
}

// appendTexts returns nil, which is NULL, for a nil list.
func appendTexts[T any](buf []byte, elementOID uint32, list []T, text func(*T) *string) []byte {
	if list == nil {
		return nil
	}
	size, hasNull := 20+4*len(list), uint32(0)
	for i := range list {
		if s := text(&list[i]); s != nil {
			size += len(*s)
		} else {
			hasNull = 1
		}
	}
	buf = slices.Grow(buf, size)
	// The header has the number of dimensions, the flag, the type, the length and the first index.
	for _, field := range []uint32{1, hasNull, elementOID, uint32(len(list)), 1} {
		buf = binary.BigEndian.AppendUint32(buf, field)
	}
	for i := range list {
		if s := text(&list[i]); s != nil {
			buf = append(binary.BigEndian.AppendUint32(buf, uint32(len(*s))), *s...)
		} else {
			buf = binary.BigEndian.AppendUint32(buf, nullLength)
		}
	}
	return buf
}

type scanTexts struct{}

var (
	errShortArray  = errors.New("an array is shorter than it announces")
	errNullElement = errors.New("cannot scan an array with NULL into []string")
)

func (scanTexts) Scan(src []byte, target any) error {
	texts, isNull, err := readTexts(src)
	if list, ok := target.(*[]string); ok {
		if *list = texts; isNull != nil {
			return errNullElement
		}
		return err
	}
	var list []*string
	if texts != nil {
		list = make([]*string, len(texts))
	}
	for i := range texts {
		if isNull == nil || !isNull[i] {
			list[i] = &texts[i]
		}
	}
	*target.(*[]*string) = list
	return err
}

// readTexts returns the elements of all dimensions. isNull is nil if none is NULL.
func readTexts(src []byte) (texts []string, isNull []bool, err error) {
	if src == nil {
		return nil, nil, nil
	}
	next := func() (n uint32) {
		if len(src) < 4 {
			err = errShortArray
			return 0
		}
		n, src = binary.BigEndian.Uint32(src), src[4:]
		return n
	}
	dimensions, _, _ := next(), next(), next()
	count := min(uint64(dimensions), 1)
	for ; dimensions > 0 && err == nil; dimensions-- {
		length, _ := next(), next()
		if count *= uint64(length); count > uint64(len(src)) {
			err = errShortArray
		}
	}
	if err != nil {
		return nil, nil, err
	}
	texts = make([]string, count)
	all := string(src) // the elements share one allocation
	for i := range texts {
		switch n := next(); {
		case n == nullLength:
			if isNull == nil {
				isNull = make([]bool, count)
			}
			isNull[i] = true
		case err != nil || uint64(n) > uint64(len(src)):
			return nil, nil, errShortArray
		default:
			texts[i], src = all[len(all)-len(src):][:n], src[n:]
		}
	}
	return texts, isNull, nil
}
