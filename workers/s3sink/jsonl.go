package s3sink

import (
	"bufio"
	"bytes"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

const (
	timeLayout = "2006-01-02T15:04:05.000000Z"
	bufferSize = 256 << 10
	// The text on both sides of the payload. Neither can occur inside a JSON string.
	beforePayload = `,"payload":`
	afterPayload  = `,"id":`
)

// jsonlEncoder assembles lines itself, because a JSON encoder would reformat the payload.
type jsonlEncoder struct {
	out        *bufio.Writer
	compressor io.WriteCloser // nil without compression
	time       int64
	timeText   []byte // of time; the messages of a segment share it
}

func newJSONLEncoder(w io.Writer, compression string) (_ encoder, err error) {
	e := &jsonlEncoder{}
	switch compression {
	case "zstd":
		e.compressor, err = zstd.NewWriter(w, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(2), zstd.WithZeroFrames(true))
	case "gzip":
		e.compressor = gzip.NewWriter(w)
	}
	if e.compressor != nil {
		w = e.compressor
	}
	e.out = bufio.NewWriterSize(w, bufferSize)
	return e, err
}

func (e *jsonlEncoder) write(r *record) error {
	if e.timeText == nil || r.Time != e.time {
		e.time, e.timeText = r.Time, time.UnixMicro(r.Time).UTC().AppendFormat(e.timeText[:0], timeLayout)
	}
	b := appendField(e.out.AvailableBuffer(), `{"partition":`, &r.Partition)
	b = strconv.AppendInt(append(b, `,"offset":`...), r.Offset, 10)
	b = appendField(b, `,"transactionId":`, &r.TransactionID)
	b = append(append(append(b, `,"ts":"`...), e.timeText...), `"`+beforePayload...)
	// A bufio.Writer keeps its first error, so only the last write is checked.
	_, _ = e.out.Write(b)
	_, _ = e.out.WriteString(strings.ReplaceAll(strings.ReplaceAll(r.Payload, "\n", " "), "\r", " "))
	b = appendField(e.out.AvailableBuffer(), afterPayload, &r.ID)
	b = appendField(b, `,"key":`, r.Key)
	b = appendField(b, `,"traceId":`, r.TraceID)
	b = appendField(b, `,"producerSub":`, r.ProducerSub)
	b, err := appendHeaders(b, r.Headers)
	if err == nil {
		_, err = e.out.Write(append(b, "}\n"...))
	}
	return err
}

// appendHeaders adds nothing for a message without headers, so that its line is the one that release 2 wrote. The space
// after each comma keeps a header named id from being mistaken for afterPayload, by that release too.
func appendHeaders(b []byte, headers *string) ([]byte, error) {
	if headers == nil {
		return b, nil
	}
	return jsontext.AppendFormat(append(b, `,"headers":`...), []byte(*headers), jsontext.SpaceAfterComma(true), jsontext.SpaceAfterColon(true))
}

func appendField(b []byte, name string, value *string) []byte {
	b = append(b, name...)
	if value == nil {
		return append(b, "null"...)
	}
	b, _ = jsontext.AppendQuote(b, *value) // replaces invalid UTF-8
	return b
}

func (e *jsonlEncoder) close() error {
	if e.compressor == nil {
		return e.out.Flush()
	}
	return errors.Join(e.out.Flush(), e.compressor.Close())
}

func decodeJSONL(in io.Reader, compression string, yield func(*record) bool) (err error) {
	switch compression {
	case "zstd":
		decoder, err := zstd.NewReader(in, zstd.WithDecoderConcurrency(1))
		if err != nil {
			return err
		}
		defer decoder.Close()
		in = decoder
	case "gzip":
		if in, err = gzip.NewReader(in); err != nil {
			return err
		}
	}
	lines := bufio.NewScanner(in)
	lines.Buffer(make([]byte, bufferSize), math.MaxInt)
	for n := 1; lines.Scan(); n++ {
		r, err := parseLine(lines.Bytes())
		if err != nil {
			return fmt.Errorf("line %d: %w", n, err)
		}
		if !yield(r) {
			return nil
		}
	}
	return lines.Err()
}

// parseLine takes the payload by position, which preserves its whitespace and puts no limit on its depth.
func parseLine(line []byte) (*record, error) {
	head, rest, _ := bytes.Cut(line, []byte(beforePayload))
	end := bytes.LastIndex(rest, []byte(afterPayload))
	if end < 0 {
		return nil, errors.New("payload or id is missing")
	}
	var f struct {
		Partition     string          `json:"partition"`
		Offset        int64           `json:"offset"`
		TransactionID string          `json:"transactionId"`
		Time          time.Time       `json:"ts"`
		ID            string          `json:"id"`
		Key           *string         `json:"key"`
		TraceID       *string         `json:"traceId"`
		ProducerSub   *string         `json:"producerSub"`
		Headers       *jsontext.Value `json:"headers"`
	}
	if err := jsonv2.Unmarshal(slices.Concat(head, rest[end:]), &f); err != nil {
		return nil, err
	}
	r := &record{f.Partition, f.Offset, f.TransactionID, f.Time.UnixMicro(), string(rest[:end]), f.ID, f.Key, f.TraceID, f.ProducerSub, nil}
	if f.Headers != nil {
		r.Headers = new(string(*f.Headers))
	}
	return r, nil
}
