package ready

import (
	"context"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// checkSet is partitions of one list about which the database is asked.
type checkSet struct {
	group      *Group
	list       *list // the group may have replaced it since
	candidates []candidate
	taken      bool // the partitions were taken for a claim
}

// check asks the database in one call when the partitions will be ready, and updates their lists.
func (t *Tracker) check(ctx context.Context, sets ...checkSet) error {
	var ids []uuid.UUID
	var groups []string
	for _, set := range sets {
		for _, c := range set.candidates {
			ids, groups = append(ids, c.id), append(groups, set.group.name)
		}
	}
	if len(ids) == 0 {
		return nil
	}
	var rows []db.PendingPartitionRow
	err := t.Pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.CheckPartitions(ctx, ids, groups)
		return err
	})
	pending := make([]*db.PendingPartitionRow, len(ids))
	for i := range rows {
		pending[rows[i].Item] = &rows[i]
	}
	for _, set := range sets {
		set.apply(pending[:len(set.candidates)], err)
		pending = pending[len(set.candidates):]
	}
	return err
}

func (set checkSet) apply(pending []*db.PendingPartitionRow, err error) {
	if len(set.candidates) == 0 {
		return
	}
	set.group.mu.Lock()
	defer set.group.mu.Unlock()
	now := time.Now()
	for i, c := range set.candidates {
		if err == nil {
			set.list.observed(c, pending[i], now, set.taken)
		} else if set.taken {
			set.list.untried(c)
		}
	}
}
