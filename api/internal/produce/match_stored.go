package produce

import (
	"encoding/json"
	"slices"

	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// applyFound marks the items that were found in the log as queued. rows are in the order of their groups.
func (p *Producer) applyFound(batches []*pushBatch, slots [][]*result, rows []db.FoundPushRowV2, at wire.JobPosition) error {
	for len(rows) > 0 {
		group, n := rows[0].Grp, 1
		for n < len(rows) && rows[n].Grp == group {
			n++
		}
		if int(group) >= len(batches) {
			return errBadResults
		}
		b := batches[group]
		matched := matchGroup(rows[:n], pendingItems(b))
		if slices.Contains(matched, -1) {
			return errBadResults
		}
		for _, row := range rows[:n] {
			for k, item := range matched[:row.Frames] {
				*slots[group][item] = result{ident.FrameID(row.IDBase, int64(k)), pushQueued, at, nil, nil}
			}
			matched = matched[row.Frames:]
		}
		p.Wake(queueOf(b.Key))
		rows = rows[n:]
	}
	return nil
}

// reportedIDs returns the ids of a spooled record whose push has committed: those of the stored messages in their order,
// and then those of the duplicates. It returns nil if the messages cannot be matched with the items.
func reportedIDs(r *spool.Record, rows []db.FoundPushRowV2) (ids []string) {
	items, rest := make([]*pushItem, len(r.Items)), map[string]bool{}
	for i, item := range r.Items {
		var headers map[string]string
		if item.Headers != nil && json.Unmarshal([]byte(*item.Headers), &headers) != nil {
			return nil
		}
		items[i] = &pushItem{key: item.Key, rank: int8(max(slices.Index(priorities, headers[wire.PriorityHeader]), 0))}
		if !item.GeneratedID {
			items[i].id = &item.TransactionID
		}
		rest[item.TransactionID] = item.GeneratedID
	}
	for _, i := range matchGroup(rows, items) {
		if i < 0 {
			return nil
		}
		ids = append(ids, r.Items[i].TransactionID)
		delete(rest, r.Items[i].TransactionID)
	}
	for id, generated := range rest {
		if generated {
			return nil // it is no duplicate, so retention has deleted a part of the push
		}
		ids = append(ids, id)
	}
	return ids
}

// matchGroup returns, for each message in the segments of one group, the index of the item it came from, or -1.
func matchGroup(rows []db.FoundPushRowV2, items []*pushItem) (matched []int) {
	if rows[0].Spread {
		return matchSpread(rows, items)
	}
	ids := make([]*string, len(items))
	for i, item := range items {
		ids[i] = item.id
	}
	for i := range rows {
		from := 0
		if len(matched) > 0 {
			from = matched[len(matched)-1] + 1
		}
		matched = append(matched, matchStored(&rows[i], ids, from)...)
	}
	return matched
}

// matchSpread is matchGroup for messages that went to several partitions. An id occurs only once in a group. Among the
// messages without one, those with the same key or with none are found by priority, and then in the order in which they
// were sent.
func matchSpread(rows []db.FoundPushRowV2, items []*pushItem) (matched []int) {
	type identity struct {
		id, key       string
		hasID, hasKey bool
	}
	identify := func(id, key *string) identity {
		if id != nil {
			return identity{id: *id, hasID: true}
		}
		return identity{key: codec.Deref(key), hasKey: key != nil}
	}
	unmatched := map[identity][]int{}
	for rank := range priorities {
		for i, item := range items {
			if int(item.rank) == rank {
				which := identify(item.id, item.key)
				unmatched[which] = append(unmatched[which], i)
			}
		}
	}
	for _, row := range rows {
		for k := range int(row.Frames) {
			which, item := identify(codec.At(row.TransactionIds, k), codec.At(row.Keys, k)), -1
			if next := unmatched[which]; len(next) > 0 {
				item, unmatched[which] = next[0], next[1:]
			}
			matched = append(matched, item)
		}
	}
	return matched
}

// matchStored returns, for each message of a segment, the index of the item it came from, or -1.
// The search starts at index from. Stored messages are a subsequence of the items, because
// duplicates are left out, and an item without an id is never a duplicate. A compacted message
// matches the next item that has an id.
func matchStored(row *db.FoundPushRowV2, ids []*string, from int) []int {
	matched := make([]int, row.Frames)
	for k := range matched {
		var stored *string
		if k < len(row.TransactionIds) {
			stored = row.TransactionIds[k]
		}
		for from < len(ids) && !sameID(ids[from], stored) {
			from++
		}
		if from == len(ids) {
			matched[k] = -1
			continue
		}
		matched[k] = from
		from++
	}
	return matched
}

// compactedID replaces an id of which compaction kept only the hash.
const compactedID = "\x01"

func sameID(sent, stored *string) bool {
	if stored != nil && *stored == compactedID {
		return sent != nil
	}
	return equalText(sent, stored)
}

func equalText(a, b *string) bool {
	return a == nil && b == nil || a != nil && b != nil && *a == *b
}

// pendingItems returns the items of a batch that have no result yet.
func pendingItems(b *pushBatch) (items []*pushItem) {
	for _, entry := range b.Entries {
		entry.Work.eachPending(func(item *pushItem, _ *result) { items = append(items, item) })
	}
	return items
}
