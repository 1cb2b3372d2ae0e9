package s3sink

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/db"
	"regent.local/regent/db/session"
)

// window is one attempt to archive the next window of a claimed queue.
type window struct {
	*Sink
	queue string
	fence int64
	plan  db.SinkWindowRow
}

// archive commits the queue's next window, if it is complete.
func (w *window) archive(ctx context.Context) (committed bool, err error) {
	if err := w.readPlan(ctx); err != nil {
		return false, err
	}
	if !w.probed.Load() {
		if err := probe(ctx, w.store, w.cfg.Destination.Prefix); err != nil {
			return false, err
		}
		w.probed.Store(true)
	}
	if w.plan.Action == "wait" {
		return false, nil
	}
	if err := w.checkFolder(ctx); err != nil {
		return false, err
	}
	if w.plan.Action == "open" {
		if err := w.recordIntent(ctx); err != nil {
			return false, err
		}
	}
	m := &manifest{
		Sink: w.cfg.Name, Queue: w.queue, K: w.plan.K, Start: w.plan.TStart.UnixMicro(), End: w.plan.TEnd.UnixMicro(),
		Encoding: Encoding{w.plan.Format, w.plan.Compression}, Layout: "merged", Lost: []loss{}, Writer: w.holder,
		Rewound: w.plan.Rewound,
	}
	for _, step := range []func(context.Context, *manifest) error{w.storeObject, w.storeManifest, w.commit} {
		if err := step(ctx, m); err != nil {
			return false, fmt.Errorf("window %d: %w", m.K, err)
		}
	}
	return true, nil
}

func (w *window) readPlan(ctx context.Context) error {
	args := db.SinkPlanParams{
		Sink: w.cfg.Name, Queue: w.queue, Fence: w.fence,
		TargetBytes: w.cfg.TargetBytes, MaxWindowMs: w.cfg.MaxWindow.Milliseconds(), PollMs: w.cfg.Poll.Milliseconds(),
	}
	return w.replicated(ctx, func(conn *pgx.Conn) error {
		return pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) (err error) {
			if err = db.New(tx).SinkPlanTimeouts(ctx); err == nil {
				w.plan, err = db.New(tx).SinkPlan(ctx, args)
			}
			return err
		})
	})
}

// checkFolder rejects a folder without the previous window, such as an unmounted volume or another server's local
// disk. A bucket is not checked, because a lifecycle rule may have expired that window.
func (w *window) checkFolder(ctx context.Context) error {
	keys, previous := layout{w.cfg.Destination.Prefix, escapeName(w.queue)}, w.plan.K-1
	if w.cfg.Destination.Dir == "" || previous == 0 {
		return nil
	}
	if err := w.store.get(ctx, keys.manifest(previous), io.Discard); !errors.Is(err, errMissing) {
		return err
	}
	objects, err := w.store.list(ctx, keys.objects())
	if err != nil || slices.ContainsFunc(objects, func(key string) bool { return windowNumber(key) == previous }) {
		return err
	}
	return fmt.Errorf("%w: %s is missing; check that REGENT_SINK_DIR is mounted and is the same folder on all servers",
		errConflict, keys.manifest(previous))
}

// recordIntent opens the planned window, unless the archive already has one with its number.
func (w *window) recordIntent(ctx context.Context) error {
	p, keys := &w.plan, layout{w.cfg.Destination.Prefix, escapeName(w.queue)}
	p.Format, p.Compression = w.cfg.Encoding.Format, w.cfg.Encoding.Compression
	p.Key, p.Manifest = keys.object(p.K, p.TStart, p.TEnd, w.cfg.Encoding), keys.manifest(p.K)
	if err := w.store.get(ctx, p.Manifest, io.Discard); err == nil || errors.Is(err, errUnreadable) {
		return foreignObject(p.Manifest)
	} else if !errors.Is(err, errMissing) {
		return err
	}
	if found, err := w.store.list(ctx, keys.window(p.K, p.TStart)); err != nil {
		return err
	} else if len(found) > 0 {
		return foreignObject(found[0])
	}
	return w.replicated(ctx, func(conn *pgx.Conn) error {
		return db.New(conn).SinkIntent(ctx, db.SinkIntentParams{
			Sink: w.cfg.Name, Queue: w.queue, Fence: w.fence, Version: p.Version,
			Format: p.Format, Compression: p.Compression, Key: p.Key, Manifest: p.Manifest,
		})
	})
}

func foreignObject(key string) error {
	return fmt.Errorf("%w: %s exists but this database has no record of it; "+
		"the database was restored or failed over, or another sink uses the same QUEEN_S3_PREFIX", errConflict, key)
}

// replicated runs call and waits until the synchronous standbys have what it wrote or read, so that a failover cannot
// undo the state that an upload relies on.
func (w *window) replicated(ctx context.Context, call func(*pgx.Conn) error) error {
	return databaseError(w.pool.AcquireFunc(ctx, func(conn *pgxpool.Conn) error {
		if err := call(conn.Conn()); err != nil {
			return err
		}
		return session.AwaitReplication(ctx, conn.Conn())
	}))
}

// storeManifest uploads the manifest, or checks the one that an earlier attempt uploaded.
func (w *window) storeManifest(ctx context.Context, m *manifest) error {
	var losses []db.SinkLossRow
	err := w.replicated(ctx, func(conn *pgx.Conn) (err error) {
		losses, err = db.New(conn).SinkLosses(ctx, db.SinkLossesParams{Sink: w.cfg.Name, Queue: w.queue, Fence: w.fence, Version: w.plan.Version})
		return err
	})
	if err != nil {
		return err
	}
	for _, l := range losses {
		m.Lost = append(m.Lost, loss{l.Partition, l.FirstOffset, l.LastOffset, l.FirstAt.UnixMicro(), l.LastAt.UnixMicro()})
	}
	m.CommittedAt = time.Now().UTC().Truncate(time.Millisecond)
	text, err := json.Marshal(m)
	if err != nil {
		return err
	}
	if err := w.store.put(ctx, w.plan.Manifest, contentOf(append(text, '\n'))); !errors.Is(err, errExists) {
		return err
	}
	stored, err := readManifest(ctx, w.store, w.plan.Manifest)
	if err != nil {
		return fmt.Errorf("read %s: %w", w.plan.Manifest, err)
	}
	if !slices.Equal(stored.Objects, m.Objects) {
		return foreignObject(w.plan.Manifest)
	}
	return nil
}

func (w *window) commit(ctx context.Context, m *manifest) error {
	err := w.queries.SinkCommit(ctx, db.SinkCommitParams{
		Sink: w.cfg.Name, Queue: w.queue, Fence: w.fence, Version: w.plan.Version, K: m.K, Records: m.Records, Bytes: m.Bytes,
	})
	if err != nil {
		return databaseError(err)
	}
	w.log.Debug("archived a window", "queue", w.queue, "window", m.K, "records", m.Records, "bytes", m.Bytes)
	if len(m.Lost) > 0 {
		w.log.Warn("messages were deleted before they were archived", "queue", w.queue, "manifest", w.plan.Manifest)
	}
	return nil
}
