package consume

import (
	"context"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/db"
)

// unreadable is a delivered message that no key of this server decrypts.
type unreadable struct {
	row, i int
	// previous is the offset of the message before it in an ordered lease, or -1.
	previous int64
}

// decrypt decrypts the payloads of a pop in place, and returns the rows to deliver. A handler would take an envelope for its
// payload, so such a message is given back if it is a job, or if the pop names its worker, as those of Regent's clients do.
// Other messages are delivered as they are stored, as are those of autoAck, which have already ended.
func (c *Consumer) decrypt(r *PopRequest, rows []db.SliceRow) ([]db.SliceRow, error) {
	failed := c.decryptRows(r, rows)
	if len(failed) == 0 {
		return rows, nil
	}
	withheld, err := c.withhold(r, rows, failed)
	if err != nil {
		c.Release(r, rows)
		return nil, err
	}
	if len(withheld) < len(failed) {
		c.keyring.WarnUndecrypted()
	}
	if len(withheld) == 0 {
		return rows, nil
	}
	c.withheldLog.Do(func() {
		c.log.Error("messages are waiting because no key of this server decrypts them; add their key to QUEEN_ENCRYPTION_KEY or REGENT_ENCRYPTION_KEYS",
			"queue", r.Queue.Queue)
	})
	return without(rows, withheld), nil
}

// decryptRows returns the messages that stay encrypted, but of an ordered lease only the first.
func (c *Consumer) decryptRows(r *PopRequest, rows []db.SliceRow) (failed []unreadable) {
	cipher := c.keyring.For(r.Queue.Tenant)
	for first, end := 0, 0; first < len(rows); first = end {
		end = first + waiting.SameLease(rows[first:])
		ordered, previous, before := !waiting.IsUnordered(rows[first].LeaseID), int64(-1), len(failed)
		for k := first; k < end; k++ {
			for i, stored := range rows[k].Payloads {
				text, ok := cipher.TryDecrypt(stored)
				rows[k].Payloads[i] = text
				if headers := codec.At(rows[k].Headers, i); headers != nil {
					var isRead bool
					*headers, isRead = cipher.DecryptHeaders(*headers)
					ok = ok && (isRead || text == stored) // a plaintext message is never withheld
				}
				if !ok && (!ordered || len(failed) == before) {
					failed = append(failed, unreadable{k, i, previous})
				}
				if ordered {
					previous = OffsetOf(&rows[k], i)
				}
			}
		}
	}
	return failed
}

// withhold gives back those of the messages that must wait, and returns them.
func (c *Consumer) withhold(r *PopRequest, rows []db.SliceRow, failed []unreadable) (withheld []unreadable, err error) {
	if r.AutoAck {
		return nil, nil
	}
	args := db.WithholdJobsParams{ConsumerGroup: r.Group, TenantID: r.Queue.Tenant, AnyGroup: r.Worker != ""}
	for _, m := range failed {
		row := &rows[m.row]
		args.PartitionIds, args.LeaseIds = append(args.PartitionIds, row.PartitionID), append(args.LeaseIds, row.LeaseID)
		args.Offsets, args.PreviousOffsets = append(args.Offsets, OffsetOf(row, m.i)), append(args.PreviousOffsets, m.previous)
	}
	var positions []int32
	err = c.pool.Call(context.Background(), func(ctx context.Context, q db.Querier) (err error) {
		positions, err = q.WithholdJobs(ctx, args)
		return err
	})
	for _, at := range positions {
		withheld = append(withheld, failed[at])
		c.waiting.Released(r.Group, args.PartitionIds[at], args.LeaseIds[at], false)
	}
	return withheld, err
}

// without returns the rows without the withheld messages, and without those that follow one in an ordered lease.
func without(rows []db.SliceRow, withheld []unreadable) (rest []db.SliceRow) {
	isWithheld := map[[2]int]bool{}
	for _, m := range withheld {
		isWithheld[[2]int{m.row, m.i}] = true
	}
	for first, end := 0, 0; first < len(rows); first = end {
		end = first + waiting.SameLease(rows[first:])
		ordered, ended := !waiting.IsUnordered(rows[first].LeaseID), false
		for k := first; k < end && !ended; k++ {
			for i := 0; i < len(rows[k].Payloads) && !ended; i++ {
				if isWithheld[[2]int{k, i}] {
					ended = ordered
					continue
				}
				rest = append(rest, waiting.OneMessage(rows[k], i))
				rows[k].Skipped = nil
			}
		}
	}
	return rest
}
