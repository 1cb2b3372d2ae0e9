package httpapi

import (
	"context"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type (
	listStreamPartitionsInput struct {
		Name  string      `path:"name" doc:"Percent-encoded." example:"revenue"`
		Ripe  optionalInt `query:"ripe_at_or_before" doc:"Considers only values whose member windowEnd is a number no greater than this."`
		After string      `query:"after" doc:"The nextAfter of the previous page."`
		Limit int32       `query:"limit" default:"100" minimum:"1" maximum:"1000" doc:"Partitions per page."`
	}
	listStreamPartitionsOutput struct{ Body wire.StreamPartitionPage }
)

func (h *streamQueryHandler) registerPartitions(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-stream-partitions", Method: http.MethodGet, Path: "/streams/v1/queries/{name}/partitions", Tags: []string{"streams"},
		Summary:     "List the partitions in which a stream query has state",
		Description: "Finds the windows of partitions that receive no more messages. An unknown query returns 404.",
		Errors:      []int{http.StatusNotFound},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.StreamPartitionPage](api, "A page of partitions by id.", wire.StreamPartitionPage{
			Rows: []wire.StreamPartition{{PartitionID: examplePartitionID, Queue: "orders", Partition: "shop-1", StateKeys: 2}}})},
	}, h.listPartitions)
}

func (h *streamQueryHandler) listPartitions(ctx context.Context, in *listStreamPartitionsInput) (*listStreamPartitionsOutput, error) {
	if invalid := checkName("name", in.Name); invalid != nil {
		return nil, invalid
	}
	// One more row shows that there is another page.
	args := db.ListStreamPartitionsParams{Name: in.Name, MaxRows: in.Limit + 1, TenantID: auth.Tenant(ctx)}
	if in.Ripe.isSet {
		args.RipeAtOrBefore = &in.Ripe.value
	}
	if in.After != "" {
		after, err := uuid.Parse(in.After)
		if err != nil {
			return nil, wire.BadField("after", "must be a UUID")
		}
		args.After = &after
	}
	var rows []db.StreamPartitionRow
	err := h.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.ListStreamPartitions(ctx, args)
		return err
	})
	if err != nil {
		return nil, h.fail(ctx, "stream partitions", err)
	}
	page := wire.StreamPartitionPage{Rows: []wire.StreamPartition{}}
	if len(rows) > int(in.Limit) {
		rows, page.NextAfter = rows[:in.Limit], new(rows[in.Limit-1].PartitionID.String())
	}
	for _, r := range rows {
		page.Rows = append(page.Rows, streamPartitionOf(r))
	}
	return &listStreamPartitionsOutput{page}, nil
}

func streamPartitionOf(r db.StreamPartitionRow) wire.StreamPartition {
	return wire.StreamPartition{PartitionID: r.PartitionID.String(), Queue: r.Queue, Partition: r.Partition, StateKeys: r.StateKeys}
}
