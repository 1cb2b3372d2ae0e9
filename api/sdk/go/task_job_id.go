package regent

import (
	"encoding/binary"
	"math/bits"

	"github.com/google/uuid"
)

// newGroupedID returns an ID for a job of an unordered task. It is an ordinary UUIDv7.
//
// An unordered queue chooses one of four partitions by the hash of a message's ID, and a push to one partition costs
// PostgreSQL half as much as a push to all. The random bits are therefore chosen so that all IDs from the same 128 ms
// select the same partition, also in other processes and languages. The next 128 ms take the next one. The database treats
// these IDs like any others, so deduplication does not depend on its version or on this function.
func newGroupedID() string {
	id := uuid.Must(uuid.NewV7())
	partition := uint32(binary.BigEndian.Uint16(id[4:]) >> 7 % 4)
	for {
		if text := id.String(); hashID(text)%4 == partition {
			return text
		}
		binary.BigEndian.PutUint32(id[12:], binary.BigEndian.Uint32(id[12:])+1)
	}
}

// hashID returns the low half of PostgreSQL's hashtextextended(id, 0), which is Bob Jenkins's lookup3, for the 36
// characters of a UUID.
func hashID(id string) uint32 {
	const initial = 0x9e3779b9 + 36 + 3923095
	var a, b, c uint32 = initial, initial, initial
	word := binary.LittleEndian.Uint32
	for text := []byte(id); len(text) > 0; text = text[12:] {
		a, b, c = a+word(text), b+word(text[4:]), c+word(text[8:])
		for _, n := range [...]int{4, 6, 8, 16, 19, 4} {
			a, b, c = b, c+b, (a-c)^bits.RotateLeft32(c, n)
		}
	}
	for _, n := range [...]int{14, 11, 25, 16, 4, 14, 24} {
		a, b, c = b, (c^b)-bits.RotateLeft32(b, n), a
	}
	return b
}
