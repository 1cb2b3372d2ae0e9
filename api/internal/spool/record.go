package spool

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"strconv"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/ident"
)

// A spool file starts with a line that holds the spool id, followed by records. A record is a
// fixed-length head, a JSON object and a line feed. The head is
//
//	Q1 <length> <messages> <checksum of the object> <checksum of the head>\n
//
// with eight hexadecimal digits per field. Both checksums are CRC-32C. The head has its own so
// that a truncated record can be distinguished from a damaged one. Every later release must be
// able to read this format, including the JSON member names.
const (
	spoolMagic  = "REGENT-SPOOL 1 "
	preambleLen = int64(len(spoolMagic)) + 36 + 1
	headMagic   = "Q1 "
	headLen     = int64(len(headMagic)) + 4*9
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Record holds the messages of one request for one partition.
type Record struct {
	Tenant        uuid.UUID      `json:"tenant"`
	Queue         string         `json:"queue"`
	Partition     string         `json:"partition"`
	Items         []Item         `json:"items"`
	UnknownCommit *UnknownCommit `json:"doubt,omitempty"`
	ReferenceTime *time.Time     `json:"referenceTime,omitempty"` // the time in the items' references; nil before function release 7
	Definition    *Definition    `json:"definition,omitempty"`
}

// Definition is that of a task, which its queue must get before the messages are stored.
type Definition struct {
	Members         json.RawMessage `json:"members"`
	MayChangeLimits bool            `json:"mayChangeLimits,omitempty"`
}

// Item is one message. Payload is its JSON text, or an envelope if Encrypted is set.
type Item struct {
	TransactionID string  `json:"transactionId"`
	GeneratedID   bool    `json:"minted,omitempty"` // the client sent no transaction id
	Key           *string `json:"key,omitempty"`
	Headers       *string `json:"headers,omitempty"` // JSON text
	Producer      *string `json:"producer,omitempty"`
	Encrypted     bool    `json:"sealed,omitempty"`
	OwnOptions    bool    `json:"ownOptions,omitempty"` // the stored definition of its task does not apply
	Payload       string  `json:"payload"`
}

// UnknownCommit identifies a push that got no response, so the record may already be in the log.
type UnknownCommit struct {
	Nonce   int64     `json:"nonce"`
	PID     uint32    `json:"pid"`
	CallID  *int64    `json:"call,omitempty"` // only for a push through a pooler
	Started time.Time `json:"started"`
}

// Partition identifies a partition by name.
type Partition struct {
	ident.QueueKey
	Name string
}

// Key returns the partition that the record belongs to.
func (r *Record) Key() Partition {
	return Partition{ident.QueueKey{Tenant: r.Tenant, Queue: r.Queue}, r.Partition}
}

// size estimates the bytes that the record takes in a database call.
func (r *Record) size() (bytes int) {
	for i := range r.Items {
		bytes += len(r.Items[i].Payload) + len(r.Items[i].TransactionID) + ident.ItemOverhead
		if headers := r.Items[i].Headers; headers != nil {
			bytes += len(*headers)
		}
	}
	return bytes
}

// encode appends the record to out.
func (r *Record) encode(out []byte) ([]byte, error) {
	body, err := json.Marshal(r)
	if err != nil {
		return out, fmt.Errorf("encode a spool record: %w", err)
	}
	head := fmt.Sprintf("%s%08x %08x %08x ", headMagic, len(body), len(r.Items), crc32.Checksum(body, castagnoli))
	out = append(out, head...)
	out = fmt.Appendf(out, "%08x\n", crc32.Checksum([]byte(head), castagnoli))
	return append(append(out, body...), '\n'), nil
}

type recordHead struct {
	length, items int64
	sum           uint32
}

func (h recordHead) size() int64 { return headLen + h.length + 1 }

var (
	errTorn    = errors.New("the record ends early")
	errDamaged = errors.New("the record is damaged")
)

// readHead reads the head at an offset in a file of the given size.
func readHead(file io.ReaderAt, at, size int64) (h recordHead, err error) {
	raw := make([]byte, headLen)
	if size-at < headLen {
		return h, errTorn
	}
	if _, err := file.ReadAt(raw, at); err != nil {
		return h, fmt.Errorf("read the spool: %w", err)
	}
	var numbers [4]uint64
	if string(raw[:len(headMagic)]) != headMagic || raw[headLen-1] != '\n' {
		return h, errDamaged
	}
	for i := range numbers {
		from := len(headMagic) + 9*i
		if numbers[i], err = strconv.ParseUint(string(raw[from:from+8]), 16, 32); err != nil {
			return h, errDamaged
		}
	}
	if crc32.Checksum(raw[:headLen-9], castagnoli) != uint32(numbers[3]) {
		return h, errDamaged
	}
	h = recordHead{int64(numbers[0]), int64(numbers[1]), uint32(numbers[2])}
	if at+h.size() > size {
		return h, errTorn
	}
	return h, nil
}

// readRecord returns the record at an offset and the offset of its end.
func readRecord(file io.ReaderAt, at, size int64) (*Record, int64, error) {
	h, err := readHead(file, at, size)
	if err != nil {
		return nil, at, err
	}
	body := make([]byte, h.length+1)
	if _, err := file.ReadAt(body, at+headLen); err != nil {
		return nil, at, fmt.Errorf("read the spool: %w", err)
	}
	r := &Record{}
	if body[h.length] != '\n' || crc32.Checksum(body[:h.length], castagnoli) != h.sum || json.Unmarshal(body[:h.length], r) != nil {
		return nil, at, errDamaged
	}
	return r, at + h.size(), nil
}

// nextRecord finds the first intact record after an invalid one.
func nextRecord(file io.ReaderAt, at, size int64) (int64, bool) {
	const window = 1 << 20
	mark := []byte("\n" + headMagic)
	for from := at; from < size; from += window {
		chunk := make([]byte, min(window+int64(len(mark)), size-from))
		if _, err := file.ReadAt(chunk, from); err != nil {
			return 0, false
		}
		for offset := 0; ; {
			k := bytes.Index(chunk[offset:], mark)
			if k < 0 {
				break
			}
			offset += k + 1
			if _, _, err := readRecord(file, from+int64(offset), size); err == nil {
				return from + int64(offset), true
			}
		}
	}
	return 0, false
}

// countMessages sums the message counts in the record heads of a range of the file.
func countMessages(f *os.File, from, to int64) (messages int64) {
	for from < to {
		h, err := readHead(f, from, to)
		if err != nil {
			next, more := nextRecord(f, from, to)
			if !more {
				return messages
			}
			from = next
			continue
		}
		messages += h.items
		from += h.size()
	}
	return messages
}

// allZero reports whether the rest of the file is zeros, as after a crash that extended the file
// without writing its data.
func allZero(file io.ReaderAt, at, size int64) bool {
	chunk := make([]byte, 64<<10)
	for ; at < size; at += int64(len(chunk)) {
		part := chunk[:min(int64(len(chunk)), size-at)]
		if _, err := file.ReadAt(part, at); err != nil || len(bytes.Trim(part, "\x00")) > 0 {
			return false
		}
	}
	return true
}
