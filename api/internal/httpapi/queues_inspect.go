package httpapi

import (
	"context"
	"net/http"
	"reflect"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// inspectHandler serves the parts of a queue separately, in responses of bounded size.
type inspectHandler struct {
	*base
	keyring *encryption.Keyring
}

type partitionsInput struct {
	Queue         string `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
	Group         string `query:"consumerGroup" doc:"The group to describe. The default is the slowest group of each partition."`
	Partition     string `query:"partition" doc:"Only this partition."`
	Prefix        string `query:"prefix" doc:"Only names that start with this text."`
	Sort          string `query:"sort" default:"name" doc:"name, or largest first by pending or age (the lag). lag is the same as pending. With a group, leased lists the partitions that its consumers hold, oldest lease first."`
	MaxPartitions int32  `query:"maxPartitions" minimum:"1" doc:"For the orders pending and age, stop after more partitions than this, and set partial." example:"10000"`
	Paging
}

func (h *inspectHandler) register(api *router) {
	const root = "/api/v1/resources/queues/{queue}"
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-partitions", Method: http.MethodGet, Path: root + "/partitions", Tags: []string{"queues"},
		Summary:     "List partitions with a group's position",
		Description: "The counts are current. Any order but name reads all matching partitions and returns only those with pending messages.",
		Errors:      []int{http.StatusNotFound},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.PartitionPage](api, "A page of partitions.", nil)},
	}, h.listPartitions)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-queue-options", Method: http.MethodGet, Path: root + "/options", Tags: []string{"queues"},
		Summary:     "List a queue's options with their defaults",
		Description: "The default is the value that configuring an option as null restores.",
		Errors:      []int{http.StatusNotFound},
	}, h.listOptions)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-retention-status", Method: http.MethodGet, Path: root + "/retention", Tags: []string{"queues"},
		Summary:     "Get a queue's size and recent deletions",
		Description: "The counts are current, and read all partitions of the queue.",
		Errors:      []int{http.StatusNotFound},
	}, h.getRetention)
}

func (h *inspectHandler) listPartitions(ctx context.Context, in *partitionsInput) (*rawReply, error) {
	invalid := checkNames(named{"queue", in.Queue}, named{"consumerGroup", in.Group}, named{"partition", in.Partition},
		named{"prefix", in.Prefix}, named{"sort", in.Sort})
	if invalid != nil {
		return nil, invalid
	}
	args := db.ListPartitionsParams{Queue: in.Queue, ConsumerGroup: codec.NilIfEmpty(in.Group), Partition: codec.NilIfEmpty(in.Partition),
		Prefix: codec.NilIfEmpty(in.Prefix), Sort: in.Sort, MaxRows: in.Limit, After: codec.NilIfEmpty(in.After), TenantID: auth.Tenant(ctx),
		MaxPartitions: in.MaxPartitions}
	return h.readJSON(ctx, "list", withErrors(h.keyring, func(ctx context.Context, q db.Querier) ([]byte, error) { return q.ListPartitions(ctx, args) }))
}

func (h *inspectHandler) listOptions(ctx context.Context, in *queueInput) (*typedReply[wire.QueueOptionList], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	list, err := readDocument[wire.QueueOptionList](ctx, h.base, "list options", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetQueueOptions(ctx, in.Queue, auth.Tenant(ctx))
	})
	if err != nil {
		return nil, err
	}
	descriptions := fieldDocs[wire.QueueOptions]()
	for i, option := range list.Options {
		// What an absent field means does not apply here, because every option is listed.
		list.Options[i].Description, _, _ = strings.Cut(descriptions[option.Name], " Absent:")
	}
	return &typedReply[wire.QueueOptionList]{list}, nil
}

// fieldDocs returns the documentation of a wire type's fields by their JSON names.
func fieldDocs[T any]() map[string]string {
	docs := map[string]string{}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[T]()) {
		if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
			docs[name] = field.Tag.Get("doc")
		}
	}
	return docs
}

func (h *inspectHandler) getRetention(ctx context.Context, in *queueInput) (*typedReply[wire.RetentionStatus], error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	rows, err := readValue(ctx, h.base, "retention status", func(ctx context.Context, q db.Querier) ([]db.RetentionStatusRow, error) {
		return q.GetRetentionStatus(ctx, in.Queue, auth.Tenant(ctx))
	})
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		return nil, wire.NewError(http.StatusNotFound, "", "Queue not found")
	}
	r := rows[0]
	return &typedReply[wire.RetentionStatus]{wire.RetentionStatus{
		Queue: r.Queue, Active: r.Active, InactiveBecause: r.InactiveBecause, Messages: r.Messages, SizeBytes: r.SizeBytes,
		OldestMessageAt: inUTC(r.OldestMessageAt), OverdueSeconds: r.OverdueSeconds, DeletedLastDay: r.DeletedLastDay,
		DeletedBytesLastDay: r.DeletedBytesLastDay, LastDeletedAt: inUTC(r.LastDeletedAt), Approximate: r.Approximate,
	}}, nil
}
