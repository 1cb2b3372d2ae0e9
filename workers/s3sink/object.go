package s3sink

import (
	"context"
	"errors"
	"fmt"

	"golang.org/x/sync/errgroup"

	"regent.local/regent/db"
)

// storeObject makes sure that the window's object exists and describes it in m. An existing object is kept, although
// compaction may have changed the window since.
func (w *window) storeObject(ctx context.Context, m *manifest) error {
	if w.plan.Action == "resume" {
		if err := w.describeStored(ctx, m); !errors.Is(err, errMissing) {
			return err
		}
	}
	if err := w.upload(ctx, m); !errors.Is(err, errExists) {
		return err
	}
	return w.describeStored(ctx, m)
}

func (w *window) describeStored(ctx context.Context, m *manifest) error {
	return download(ctx, w.store, w.plan.Key, func(c content) error {
		var sum summary
		err := m.decode(c, func(r *record) error {
			sum.add(r)
			return ctx.Err()
		})
		if err != nil {
			return fmt.Errorf("read %s: %w", w.plan.Key, err)
		}
		m.setObject(w.plan.Key, c, sum)
		return nil
	})
}

// upload encodes the window into a temporary file, reading one page ahead, and uploads it.
func (w *window) upload(ctx context.Context, m *manifest) error {
	file, err := newTempFile()
	if err != nil {
		return err
	}
	defer file.close()
	out, err := m.newEncoder(file, w.queue)
	if err != nil {
		return err
	}
	var sum summary
	pages := make(chan []db.SinkSegmentRow)
	group, readCtx := errgroup.WithContext(ctx)
	group.Go(func() error { return w.readPages(readCtx, pages) })
	group.Go(func() error { return w.encodePages(pages, out, &sum) })
	if err := errors.Join(group.Wait(), out.close()); err != nil {
		return err
	}
	m.setObject(w.plan.Key, file.content(), sum)
	return w.store.put(ctx, w.plan.Key, file.content())
}

func (w *window) readPages(ctx context.Context, pages chan<- []db.SinkSegmentRow) error {
	defer close(pages)
	args := db.SinkReadParams{Queue: w.queue, Since: w.plan.TStart, Until: w.plan.TEnd}
	for {
		page, err := w.queries.SinkRead(ctx, args)
		if err != nil || len(page) == 0 {
			return databaseError(err)
		}
		last := page[len(page)-1]
		select {
		case pages <- page:
		case <-ctx.Done():
			return ctx.Err()
		}
		if last.Payloads != nil { // a full page ends with the position of the next one
			return nil
		}
		args.Partition, args.FromOffset = last.Partition, last.BaseOffset
	}
}

func (w *window) encodePages(pages <-chan []db.SinkSegmentRow, out encoder, sum *summary) (err error) {
	var r record
	for page := range pages {
		for _, segment := range page {
			for i := range segment.Payloads {
				r = recordAt(&segment, i)
				if w.cfg.Decrypt {
					if r.Payload, err = w.decrypt(r.Payload); err != nil {
						return fmt.Errorf("decrypt offset %d of partition %q: %w", r.Offset, r.Partition, err)
					}
				}
				sum.add(&r)
				if err := out.write(&r); err != nil {
					return fmt.Errorf("write the temporary file (TMPDIR): %w", err)
				}
			}
		}
	}
	return nil
}
