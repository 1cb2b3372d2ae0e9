package httpapi

import (
	"context"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"net/http"

	"github.com/danielgtaylor/huma/v2"
	"github.com/jackc/pgx/v5/pgconn"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

type queueHandler struct {
	*base
	keyring  *encryption.Keyring
	waiting  *waiting.Tracker
	notifier *notify.Notifier
}

type configureInput struct {
	RawBody []byte
}

type listQueuesInput struct {
	Stats string `query:"stats" doc:"With cached, all counts come from the last refresh. Otherwise partitions and messages.total are current." example:"cached"`
}

type queueInput struct {
	Queue string `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
}

type queueDetailInput struct {
	Queue         string `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
	MaxPartitions int32  `query:"maxPartitions" minimum:"1" doc:"If the queue has more partitions, list none, and take the totals from the last refresh if there has been one. The default is 500000." example:"1000"`
}

type depthInput struct {
	Queue         string    `path:"queue" doc:"Name of the queue, percent-encoded." example:"orders"`
	Group         string    `query:"group" doc:"Consumer group whose backlog is asked for. Absent or empty: the slowest group of each partition." example:"billing"`
	MaxPartitions int32     `query:"maxPartitions" minimum:"1" doc:"In a queue with more partitions, list only those with pending messages." example:"1000"`
	Partitions    boolParam `query:"partitions" doc:"With false, the response has only the totals, and its list of partitions is empty." example:"false"`
}

func (h *queueHandler) register(api *router) {
	route(api, auth.ReadWrite, huma.Operation{
		OperationID: "configure-queue", Method: http.MethodPost, Path: "/api/v1/configure", Tags: []string{"queues"},
		Summary: "Create a queue or edit its options",
		Description: "Omitted options keep their value, or are reset with mode replace. A null resets an option. Options may also be " +
			"given at the top level. An option that differs from a known one only in case or punctuation is rejected, and " +
			"other unknown ones are ignored and listed in warnings. An invalid value is rejected, " +
			"with its name in invalid, and nothing changes.",
		RequestBody: jsonBody[wire.ConfigureRequest](api, "The queue and the options to set.", configureExample()),
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.ConfigureResponse](api, "The whole configuration as it now stands.", nil)},
	}, h.configureQueue)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "list-queues", Method: http.MethodGet, Path: "/api/v1/resources/queues", Tags: []string{"queues"},
		Summary: "List all queues with their counts, newest first",
		Description: "partitions and messages.total are current, unless approximate is set. pending and processing are refreshed every STATS_INTERVAL_MS. " +
			"retainedBytes and segments are refreshed every RETAINED_BYTES_INTERVAL_MS, and are 0 until then.",
		Responses: map[string]*huma.Response{"200": jsonReply[wire.QueueList](api, "All queues.", queuesExample())},
	}, h.listQueues)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-queue", Method: http.MethodGet, Path: "/api/v1/resources/queues/{queue}", Tags: []string{"queues"},
		Summary:     "Get a queue with its options, partitions and totals",
		Description: "Computes current counts for every partition. With many partitions, set maxPartitions.",
		Errors:      []int{http.StatusNotFound},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.QueueDetail](api, "The queue.", nil)},
	}, h.getQueue)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-queue-depth", Method: http.MethodGet, Path: "/api/v1/resources/queues/{queue}/depth", Tags: []string{"queues"},
		Summary:     "Get the backlog of a queue",
		Description: "Returns current counts, unless approximate is set. A pending message is processing (under a live lease), in a back-off, or ready.",
		Errors:      []int{http.StatusNotFound},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.QueueDepth](api, "The backlog.", depthExample())},
	}, h.getQueueDepth)
	route(api, auth.Admin, huma.Operation{
		OperationID: "delete-queue", Method: http.MethodDelete, Path: "/api/v1/resources/queues/{queue}", Tags: []string{"queues"},
		Summary:     "Delete a queue with its messages, cursors and dead letters",
		Description: "Returns 200 even if the queue does not exist; check the field deleted. Returns 409 for the feedQueue of another queue.",
		Errors:      []int{http.StatusConflict},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.DeleteQueueResponse](api, "What was done.", wire.DeleteQueueResponse{Deleted: true, Queue: "orders", Existed: true})},
	}, h.deleteQueue)
}

func (h *queueHandler) configureQueue(ctx context.Context, in *configureInput) (*rawReply, error) {
	if err := codec.CheckLengths(in.RawBody, h.cfg.MaxItems); err != nil {
		return nil, err
	}
	args, invalid := readConfigure(in.RawBody)
	if invalid != nil {
		return nil, invalid
	}
	unknown, err := takeUnknownOptions(&args)
	if err != nil {
		return nil, err
	}
	args.TenantID = auth.Tenant(ctx)
	sent := false
	if h.keyring.Queues.Tracking() && mayEncrypt(args) {
		end := h.keyring.Queues.BeginChange(ident.QueueKey{Tenant: args.TenantID, Queue: args.Queue})
		defer func() { end(sent) }()
	}
	return h.callJSON(ctx, "configure", func(ctx context.Context, q db.Querier) ([]byte, error) {
		before := sent
		sent = true
		document, err := q.ConfigureQueue(ctx, args)
		if pgconn.SafeToRetry(err) {
			sent = before
		}
		if err != nil {
			return nil, err
		}
		return warnOfUnknownOptions(document, unknown)
	})
}

// mayEncrypt reports whether a configure call may enable encryption.
func mayEncrypt(args db.ConfigureQueueParams) bool {
	var options struct {
		Encryption jsontext.Value `json:"encryptionEnabled"`
	}
	err := jsonv2.Unmarshal(args.Options, &options)
	kind := options.Encryption.Kind()
	return !args.DryRun && (err != nil || kind != 0 && kind != 'f' && kind != 'n')
}

func (h *queueHandler) listQueues(ctx context.Context, in *listQueuesInput) (*rawReply, error) {
	tenant, cached := auth.Tenant(ctx), in.Stats == "cached"
	return h.readJSON(ctx, "list", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.ListQueues(ctx, tenant, cached)
	})
}

func (h *queueHandler) getQueue(ctx context.Context, in *queueDetailInput) (*rawReply, error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	reply, err := h.readJSON(ctx, "get", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetQueueUpTo(ctx, db.GetQueueUpToParams{Queue: in.Queue, TenantID: auth.Tenant(ctx), MaxPartitions: in.MaxPartitions})
	})
	if err == nil && h.keyring.Queues.Tracking() && showsEncrypted(reply.Body) {
		h.keyring.Queues.MarkEncrypted(ident.QueueKey{Tenant: auth.Tenant(ctx), Queue: in.Queue}) // the client now relies on it
	}
	return reply, err
}

func showsEncrypted(detail []byte) bool {
	var queue struct {
		Options struct {
			Encrypted bool `json:"encryptionEnabled"`
		} `json:"options"`
	}
	return jsonv2.Unmarshal(detail, &queue) == nil && queue.Options.Encrypted
}

func (h *queueHandler) getQueueDepth(ctx context.Context, in *depthInput) (*rawReply, error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	if invalid := checkName("group", in.Group); invalid != nil {
		return nil, invalid
	}
	lists, invalid := in.Partitions.parse("partitions", true)
	if invalid != nil {
		return nil, invalid
	}
	args := db.QueueDepthParams{OmitPartitions: !lists, Queue: in.Queue, ConsumerGroup: &in.Group, TenantID: auth.Tenant(ctx), MaxPartitions: in.MaxPartitions}
	return h.readJSON(ctx, "get", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.QueueDepth(ctx, args)
	})
}

func (h *queueHandler) deleteQueue(ctx context.Context, in *queueInput) (*rawReply, error) {
	if invalid := checkName("queue", in.Queue); invalid != nil {
		return nil, invalid
	}
	reply, err := h.callJSON(ctx, "delete", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.DeleteQueue(ctx, in.Queue, auth.Tenant(ctx))
	})
	if err == nil {
		gone := ident.QueueKey{Tenant: auth.Tenant(ctx), Queue: in.Queue}
		h.waiting.Deleted(gone.Hash())
		h.notifier.Deleted(gone)
	}
	return reply, err
}
