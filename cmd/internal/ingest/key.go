package ingest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"

	"regent.local/regent/cmd/internal/records"
)

// findKeyField reads ahead to the first record that has the field of --key, so that a misspelled name fails before
// any message is stored without its key. It returns the whole input, whose reader reports any errors.
func (r *pushRun) findKeyField(source io.Reader, o records.Options) (io.Reader, error) {
	m := &r.push.maker
	if m.key == nil || m.needsKey {
		return source, nil
	}
	var consumed bytes.Buffer
	ahead := io.TeeReader(io.LimitReader(source, memoryBytes), &consumed)
	if r.file != nil {
		ahead = io.NewSectionReader(r.file, 0, math.MaxInt64)
	}
	in, err := records.NewReader(ahead, o)
	for err == nil && !m.foundKey && r.cmd.Context().Err() == nil {
		var rec records.Record
		rec, err = in.Next()
		if bad, ok := errors.AsType[*records.Error](err); ok && !bad.Fatal {
			err = nil
		}
		doc, _ := decodeLine(rec.Data)
		m.foundKey = len(m.key.Select(doc)) > 0
		if err == nil && !m.foundKey && rec.No == 1 && r.file == nil {
			r.notify("waiting for a record that has the field of --key %s", r.flags.Key)
		}
	}
	if !m.foundKey && r.cmd.Context().Err() != nil {
		return nil, fmt.Errorf("push of %s stopped: interrupted before a record had the field of --key %s; nothing was sent", r.name, r.flags.Key)
	}
	return io.MultiReader(&consumed, source), nil
}

// keyOf returns the key of a record, or "" for null, an empty CSV cell, or a field that only other records have.
func (m *itemMaker) keyOf(doc any) (string, error) {
	found := m.key.Select(doc)
	m.foundKey = m.foundKey || len(found) > 0
	_, isObject := doc.(map[string]any)
	hasNone := len(found) == 0 && isObject && m.foundKey || len(found) == 1 && (found[0] == nil || found[0] == "" && m.format == records.CSV)
	if hasNone && !m.needsKey {
		m.withoutKey++
		return "", nil
	}
	key, err := scalarAt(m.key, doc)
	if err != nil {
		return "", err
	}
	return key, checkKey(key)
}
