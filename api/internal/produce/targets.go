package produce

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"math/bits"
)

// targets is a set of the partitions of an unordered queue. Its low four bits stand for Default-0 to Default-3. It only
// decides which pushes share a batch. The database chooses the partitions, so a wrong guess can cost nothing but time.
type targets byte

const (
	pooledTargets   targets = 1 << (4 + iota) // for messages without an id
	reservedTargets                           // for generated ids
)

// isGeneratedFor reports whether an id has the form that sql/functions/2_log/partition_choice/reserved_partitions.sql describes.
func isGeneratedFor(queue, id string) bool {
	if len(id) != 36 || id[0] != '0' || id[13:15] != "-8" {
		return false
	}
	sum := sha256.Sum256([]byte(queue))
	return id[33:] == hex.EncodeToString(sum[:2])[:3]
}

// hashedTarget returns the one of four partitions that any other id selects. It computes the low half of PostgreSQL's
// hashtextextended(id, 0), which is Bob Jenkins's lookup3.
func hashedTarget(id string) targets {
	initial := 0x9e3779b9 + 3923095 + uint32(len(id))
	a, b, c := initial, initial, initial
	word := binary.LittleEndian.Uint32
	text := []byte(id)
	for ; len(text) >= 12; text = text[12:] {
		a, b, c = a+word(text), b+word(text[4:]), c+word(text[8:])
		for _, n := range [...]int{4, 6, 8, 16, 19, 4} {
			a, b, c = b, c+b, (a-c)^bits.RotateLeft32(c, n)
		}
	}
	var rest [12]byte
	copy(rest[:], text)
	a, b, c = a+word(rest[:]), b+word(rest[4:]), c+word(rest[8:])<<8
	for _, n := range [...]int{14, 11, 25, 16, 4, 14, 24} {
		a, b, c = b, (c^b)-bits.RotateLeft32(b, n), a
	}
	return 1 << (b % 4)
}
