package kafka

import (
	"bytes"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"sync"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/s2"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/twmb/franz-go/pkg/kerr"

	"regent.local/regent/api/internal/admission"
)

// The codecs, as the attributes of a batch name them.
const (
	codecNone = iota
	codecGzip
	codecSnappy
	codecLZ4
	codecZstd
)

var errBatchTooLarge = refuse(kerr.MessageTooLarge, "a batch has more than %d bytes before compression; lower batch.size", maxBatchBytes)

// decompress returns the records of a batch. It stops at maxBatchBytes, and charges the memory before it takes it.
func decompress(codec int16, data []byte, charge *admission.Hold) (records []byte, err error) {
	switch codec {
	case codecNone:
		records = data
	case codecSnappy:
		records, err = expandSnappy(data, charge)
	case codecGzip, codecLZ4, codecZstd:
		d := decompressors.Get().(*decompressor)
		defer decompressors.Put(d)
		records, err = d.expand(codec, data, charge)
	default:
		err = errors.New("the codec is unknown")
	}
	switch {
	case len(records) > maxBatchBytes || errors.Is(err, errBatchTooLarge) || errors.Is(err, zstd.ErrWindowSizeExceeded) || errors.Is(err, zstd.ErrDecoderSizeExceeded):
		return nil, errBatchTooLarge
	case err != nil && !errors.Is(err, admission.ErrOverBudget):
		return nil, refuse(kerr.CorruptMessage, "cannot decompress the batch: %s", err)
	}
	return records, err
}

// decompressor keeps the buffers of the codecs that read a stream.
type decompressor struct {
	gzip gzip.Reader
	lz4  *lz4.Reader
	zstd *zstd.Decoder
}

var decompressors = sync.Pool{New: func() any {
	// With a concurrency of 1 the decoder starts no goroutine, and so needs no Close.
	z, _ := zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxMemory(maxBatchBytes))
	return &decompressor{lz4: lz4.NewReader(nil), zstd: z}
}}

func (d *decompressor) expand(codec int16, data []byte, charge *admission.Hold) (out []byte, err error) {
	var in io.Reader
	switch codec {
	case codecGzip:
		in, err = &d.gzip, d.gzip.Reset(bytes.NewReader(data))
	case codecZstd:
		in, err = d.zstd, d.zstd.Reset(withSmallWindow(data))
	default:
		in = d.lz4
		d.lz4.Reset(bytes.NewReader(data))
	}
	for n := 0; err == nil && len(out) <= maxBatchBytes; out = out[:len(out)+n] {
		if len(out) == cap(out) {
			more := min(max(len(out), 4*len(data)), maxBatchBytes+1-len(out))
			if err := charge.Reserve(more); err != nil {
				return nil, err
			}
			out = slices.Grow(out, max(more, 1))
		}
		n, err = in.Read(out[len(out):cap(out)])
	}
	if err == io.EOF {
		err = nil
	}
	return out, err
}

// withSmallWindow lowers the window that a Zstandard frame asks for to maxBatchBytes. The highest levels of compression
// ask for up to 128 MiB whatever the size of the data, but nothing can refer further back than the batch is long.
func withSmallWindow(data []byte) io.Reader {
	const magic, singleSegment, windowAt, largest = "\x28\xb5\x2f\xfd", 0x20, 5, (24 - 10) << 3
	if len(data) <= windowAt || !bytes.HasPrefix(data, []byte(magic)) || data[windowAt-1]&singleSegment != 0 || data[windowAt] <= largest {
		return bytes.NewReader(data)
	}
	return io.MultiReader(bytes.NewReader(data[:windowAt]), bytes.NewReader([]byte{largest}), bytes.NewReader(data[windowAt+1:]))
}

// The Java client frames Snappy blocks with this prefix and two version numbers. Other clients send one bare block.
const xerialPrefix, xerialHeaderBytes = "\x82SNAPPY\x00", 16

func expandSnappy(data []byte, charge *admission.Hold) (out []byte, err error) {
	if len(data) < xerialHeaderBytes || !bytes.HasPrefix(data, []byte(xerialPrefix)) {
		return appendSnappyBlock(nil, data, charge)
	}
	for data = data[xerialHeaderBytes:]; len(data) > 0 && err == nil; {
		if len(data) < 4 || int64(binary.BigEndian.Uint32(data)) > int64(len(data)-4) {
			return nil, io.ErrUnexpectedEOF
		}
		end := 4 + int(binary.BigEndian.Uint32(data))
		out, err = appendSnappyBlock(out, data[4:end], charge)
		data = data[end:]
	}
	return out, err
}

func appendSnappyBlock(out, block []byte, charge *admission.Hold) ([]byte, error) {
	n, err := s2.DecodedLen(block)
	if err != nil {
		return nil, err
	} else if n > maxBatchBytes-len(out) {
		return nil, errBatchTooLarge
	} else if err := charge.Reserve(n); err != nil {
		return nil, err
	}
	out = slices.Grow(out, n)[:len(out)+n]
	_, err = s2.Decode(out[len(out)-n:], block)
	return out, err
}
