package s3sink

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/sync/errgroup"

	"regent.local/regent/db"
	"regent.local/regent/db/panics"
)

// errDiffers means that a window no longer encodes to the object that its stored manifest lists.
var errDiffers = errors.New("the object differs from its manifest")

// storeObject makes sure that the window's object exists and describes it in m. An existing object is kept, although
// compaction may have changed the window since.
func (w *window) storeObject(ctx context.Context, m *manifest) (err error) {
	var stored *manifest
	if w.plan.Action == "resume" {
		// The manifest is read first. If it exists, a missing object was removed and is not still being uploaded.
		if stored, err = readManifest(ctx, w.store, w.plan.Manifest); err != nil && !errors.Is(err, errMissing) {
			return fmt.Errorf("read %s: %w", w.plan.Manifest, err)
		}
		if err := w.describeStored(ctx, m); !errors.Is(err, errMissing) {
			return err
		}
	}
	if err := w.writeObject(ctx, m, stored); !errors.Is(err, errExists) {
		return err
	}
	return w.describeStored(ctx, m)
}

// writeObject uploads the window. If it has a stored manifest, which cannot be replaced, only the same object will do.
func (w *window) writeObject(ctx context.Context, m, stored *manifest) error {
	err := w.upload(ctx, m, stored, func(file io.Writer) (encoder, error) { return m.newEncoder(file, w.queue) })
	if errors.Is(err, errDiffers) && m.Format == "parquet" {
		err = w.upload(ctx, m, stored, func(file io.Writer) (encoder, error) {
			return newRelease2ParquetEncoder(file, m.Compression, w.queue), nil
		})
	}
	if errors.Is(err, errDiffers) {
		return fmt.Errorf("%w: %s is missing, and the database no longer yields the object that %s lists; "+
			"put the object back, or remove that manifest to archive the window as it is now", errConflict, w.plan.Key, w.plan.Manifest)
	}
	return err
}

func (w *window) describeStored(ctx context.Context, m *manifest) error {
	err := download(ctx, w.store, w.plan.Key, func(c content) error {
		var sum summary
		err := m.decode(c, func(r *record) error {
			sum.add(r)
			return ctx.Err()
		})
		if err != nil {
			return err
		}
		m.setObject(w.plan.Key, c, sum)
		return nil
	})
	if isDefect(err) {
		return fmt.Errorf("read %s: %w", w.plan.Key, err)
	}
	return err
}

// upload encodes the window into a temporary file, reading one page ahead, and uploads it.
func (w *window) upload(ctx context.Context, m, stored *manifest, newEncoder func(io.Writer) (encoder, error)) error {
	file, err := newTempFile()
	if err != nil {
		return err
	}
	defer file.close()
	out, err := newEncoder(file)
	if err != nil {
		return err
	}
	var sum summary
	pages := make(chan []db.SinkSegmentRowV2)
	group, readCtx := errgroup.WithContext(ctx)
	group.Go(func() error { return w.readPages(readCtx, pages) })
	group.Go(func() error { return panics.Catch(w.log, func() error { return w.encodePages(pages, out, &sum) }) })
	if err := errors.Join(group.Wait(), out.close()); err != nil {
		return err
	}
	m.setObject(w.plan.Key, file.content(), sum)
	if stored != nil && !slices.Equal(stored.Objects, m.Objects) {
		return errDiffers
	}
	return w.store.put(ctx, w.plan.Key, file.content())
}

func (w *window) readPages(ctx context.Context, pages chan<- []db.SinkSegmentRowV2) error {
	defer close(pages)
	args := db.SinkReadV2Params{Queue: w.queue, Since: w.plan.TStart, Until: w.plan.TEnd}
	for {
		page, err := w.queries.SinkReadV2(ctx, args)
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

func (w *window) encodePages(pages <-chan []db.SinkSegmentRowV2, out encoder, sum *summary) (err error) {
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
