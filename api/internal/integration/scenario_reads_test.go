package integration

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/consume"
	"regent.local/regent/db"
)

// The drivers of scenarios for reads without a group. An entry without an error is its records or partitions
// with the keys of the API; one with an error has it as its short form. A record's short form is its payload, a
// partition's its name.

func (f httpDriver) fetch(a scenarioArgs) any {
	entries := make([]string, 0, len(a.Reads))
	for _, read := range a.Reads {
		text := fmt.Sprintf(`{"queue":%s,"offset":%d`, apitest.Quote(read.Queue), read.Offset)
		if read.Partition != "" {
			text += `,"partition":` + apitest.Quote(read.Partition)
		}
		if read.MaxBytes != 0 {
			text += fmt.Sprintf(`,"maxBytes":%d`, read.MaxBytes)
		}
		entries = append(entries, text+"}")
	}
	r := f.Post("/api/v1/fetch", `{"entries":[`+strings.Join(entries, ",")+"]}")
	if r.Status != http.StatusOK {
		return withoutEntryIndex(f.tree(r))
	}
	out := []any{}
	for _, entry := range f.tree(r).(map[string]any)["entries"].([]any) {
		e := entry.(map[string]any)
		records := e["records"].([]any)
		for _, record := range records {
			m := record.(map[string]any)
			m["_"] = m["payload"]
		}
		out = append(out, readEntry(e["error"], map[string]any{"records": records, "high": e["highWatermark"], "low": e["logStartOffset"]}))
	}
	return out
}

func (f httpDriver) changed(a scenarioArgs) any {
	entries := make([]string, 0, len(a.Reads))
	for _, read := range a.Reads {
		text := `{"queue":` + apitest.Quote(read.Queue)
		for name, value := range map[string]*string{"since": read.Since, "after": read.After} {
			if value != nil {
				text += `,"` + name + `":` + apitest.Quote(*value)
			}
		}
		if read.Limit != 0 {
			text += fmt.Sprintf(`,"limit":%d`, read.Limit)
		}
		entries = append(entries, text+"}")
	}
	r := f.Post("/api/v1/partitions/changed", `{"entries":[`+strings.Join(entries, ",")+"]}")
	if r.Status != http.StatusOK {
		return withoutEntryIndex(f.tree(r))
	}
	out := []any{}
	for _, entry := range f.tree(r).(map[string]any)["entries"].([]any) {
		e := entry.(map[string]any)
		partitions, _ := e["partitions"].([]any)
		for _, partition := range partitions {
			m := partition.(map[string]any)
			m["_"] = m["name"]
		}
		out = append(out, readEntry(e["error"], map[string]any{"partitions": partitions, "next": e["next"]}))
	}
	return out
}

// readEntry is an entry with its error as the short form.
func readEntry(fault any, entry map[string]any) map[string]any {
	if fault != nil {
		entry["_"] = fault
	}
	return entry
}

// withoutEntryIndex removes the prefix "entries[N]." from an error, because the stored functions do not report it.
func withoutEntryIndex(refused any) any {
	m := refused.(map[string]any)
	if text := m["error"].(string); strings.HasPrefix(text, "entries[") {
		_, m["error"], _ = strings.Cut(text, ".")
	}
	return m
}

func (f sqlDriver) fetch(a scenarioArgs) any {
	args := db.FetchV2Params{Queues: []string{}, Partitions: []*string{}, Offsets: []int64{}, MaxBytes: []int32{}, TenantID: scenarioTenant}
	for _, read := range a.Reads {
		partition, size := "Default", int32(1<<20)
		if read.Partition != "" {
			partition = read.Partition
		}
		if read.MaxBytes != 0 {
			size = read.MaxBytes
		}
		args.Queues, args.Partitions = append(args.Queues, read.Queue), append(args.Partitions, &partition)
		args.Offsets, args.MaxBytes = append(args.Offsets, read.Offset), append(args.MaxBytes, size)
	}
	rows, err := db.New(f.DB.Pool).FetchV2(context.Background(), args)
	if err != nil {
		return f.refusal(err)
	}
	out := []any{}
	for i := 0; i < len(rows); {
		bounds, records := rows[i], []any{}
		for i++; i < len(rows) && rows[i].Entry == bounds.Entry; i++ {
			row := rows[i]
			slice := &db.SliceRow{IDBase: row.IDBase, SegmentBase: row.SegmentBase, FirstOffset: row.FirstOffset, TransactionIds: row.TransactionIds, Offsets: row.Offsets}
			for k, text := range row.Payloads {
				payload := any(nil)
				apitest.Response{Body: []byte(text)}.Decode(f.T, &payload)
				records = append(records, map[string]any{"_": payload, "payload": payload, "offset": float64(consume.OffsetOf(slice, k)),
					"transactionId": consume.TransactionID(slice, k), "ts": row.CreatedAt.UTC().Format(codec.TimeLayout)})
			}
		}
		fault := any(nil)
		if bounds.Error != nil {
			fault = *bounds.Error
		}
		out = append(out, readEntry(fault, map[string]any{"records": records, "high": float64(bounds.HighWatermark), "low": float64(bounds.LogStart)}))
	}
	return out
}

// changed uses the application function for one queue, and the server function otherwise.
func (f sqlDriver) changed(a scenarioArgs) any {
	args := db.PartitionsChangedParams{Queues: []string{}, Sinces: []*string{}, Afters: []*string{}, Limits: []int32{}, TenantID: scenarioTenant}
	for _, read := range a.Reads {
		args.Queues, args.Sinces, args.Afters = append(args.Queues, read.Queue), append(args.Sinces, read.Since), append(args.Afters, read.After)
		limit := int32(1000)
		if read.Limit != 0 {
			limit = read.Limit
		}
		args.Limits = append(args.Limits, limit)
	}
	rows, err := db.New(f.DB.Pool).PartitionsChanged(context.Background(), args)
	if err != nil {
		return f.refusal(err)
	}
	require.Equal(f.T, int32(-1), rows[0].Entry)
	out := []any{}
	for entry := range a.Reads {
		var fault, next any
		partitions := []any{}
		for _, row := range rows {
			switch {
			case row.Entry != int32(entry):
			case row.Error != nil:
				fault, partitions = *row.Error, nil
			default:
				if row.Next != nil {
					next = *row.Next
				}
				partitions = append(partitions, map[string]any{"_": *row.Name, "name": *row.Name, "lastOffset": float64(*row.LastOffset),
					"logStart": float64(*row.LogStart), "lastWriteAt": row.LastWriteAt.UTC().Format(time.RFC3339Nano)})
			}
		}
		out = append(out, readEntry(fault, map[string]any{"partitions": partitions, "next": next}))
	}
	return out
}
