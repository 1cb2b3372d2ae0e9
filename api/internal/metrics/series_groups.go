package metrics

import (
	"context"
	"encoding/json"

	"regent.local/regent/db"
)

// groupActivity is an element of the result of list_group_activity_v1.
type groupActivity struct {
	Queue, ConsumerGroup  string
	Consumed, IdleSeconds float64
}

func readGroupActivity(ctx context.Context, q db.Querier, limit int32) (groups []groupActivity, err error) {
	document, err := q.ListGroupActivity(ctx, limit)
	if err == nil {
		err = json.Unmarshal(document, &groups)
	}
	return groups, err
}

// writeGroupActivity writes what the database knows about consumers. A server's own counters miss those that use SQL.
func writeGroupActivity(e *exposition, groups []groupActivity) {
	const all = " Includes consumers that use SQL or Kafka."
	labels := func(g *groupActivity) string { return label("queue", g.Queue) + "," + label("group", g.ConsumerGroup) }
	each(e, series{"queen_group_consumed_messages_total", counter, "Messages that the group has finished, as of the last statistics refresh." + all}, groups,
		func(g *groupActivity) (string, float64, bool) { return labels(g), g.Consumed, true })
	each(e, series{"queen_group_idle_seconds", gauge, "Time since a consumer of the group was active; up to about a minute while one waits for messages." + all}, groups,
		func(g *groupActivity) (string, float64, bool) { return labels(g), g.IdleSeconds, true })
}
