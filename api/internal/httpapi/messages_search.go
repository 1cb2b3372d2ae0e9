package httpapi

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"unicode/utf8"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/input"
)

type searchHandler struct {
	*base
	keyring *encryption.Keyring
}

// MessageFilter selects the messages of a search or an export. Its JSON is the filter of log_export_v1.
type MessageFilter struct {
	Queue         string    `json:"queue,omitempty" query:"queue" doc:"Only this queue." example:"orders"`
	Partition     string    `json:"partition,omitempty" query:"partition" doc:"Only partitions with this name."`
	TransactionID string    `json:"transactionId,omitempty" query:"transactionId" doc:"Only messages with this transaction id." example:"order-4711"`
	Key           string    `json:"key,omitempty" query:"key" doc:"Only messages with this key."`
	Text          string    `json:"text,omitempty" query:"text" doc:"Only payloads whose JSON text contains this, case-sensitively. Encrypted payloads never match."`
	Match         string    `json:"match,omitempty" query:"match" doc:"Only payloads that contain this JSON, as the @> operator of PostgreSQL defines it. Values must be equal, so 102 does not match 1028." example:"{\"order\":102}"`
	From          timeParam `json:"from,omitempty" query:"from" doc:"Only messages stored at or after this time."`
	To            timeParam `json:"to,omitempty" query:"to" doc:"Only messages stored before this time."`
	MessageID     string    `json:"messageId,omitempty" query:"messageId" doc:"Only the message with this id. No index has it, so also give a queue or a range of times."`
}

type searchInput struct {
	MessageFilter
	Offset int64  `query:"offset" default:"-1" minimum:"-1" doc:"The first offset to examine, or -1 for all. Requires queue and partition."`
	Order  string `query:"order" default:"newest" doc:"Which messages of each partition come first: newest or oldest."`
	Paging
	Previewing
}

type messageAtInput struct {
	PartitionID string `path:"partitionId" doc:"Id of the partition." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Offset      int64  `path:"offset" minimum:"0" doc:"Offset of the message." example:"1090"`
}

// storedMessage is a message as the stored functions return it, with a payload that may be encrypted.
type storedMessage struct {
	wire.StoredMessage
	Payload    *string
	RawHeaders json.RawMessage `json:"headers"`
}

// searchResult is the result of search_messages_v1.
type searchResult struct {
	Messages          []storedMessage
	ScannedPartitions int64
	Next              string
}

// messageState is the result of get_message_state_v1.
type messageState struct {
	Message storedMessage
	Groups  json.RawMessage
}

func (h *searchHandler) register(api *router) {
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "search-messages", Method: http.MethodGet, Path: "/api/v1/messages/search", Tags: []string{"browse"},
		Summary: "Search messages by transaction id, key, content or time",
		Description: "Searches all retained messages in order of queue, partition and offset. A request examines at most 5000 " +
			"segments and returns about 4 MiB at most, so a page can be short or empty. Continue until next is absent.",
		Errors:    []int{http.StatusNotFound},
		Responses: map[string]*huma.Response{"200": jsonReply[wire.MessageSearchPage](api, "The matches of this step.", nil)},
	}, h.search)
	route(api, auth.ReadOnly, huma.Operation{
		OperationID: "get-message-state", Method: http.MethodGet, Path: "/api/v1/partitions/{partitionId}/messages/{offset}", Tags: []string{"browse"},
		Summary:     "Get a message and its status in every group",
		Description: "Returns 404 if retention or compaction has deleted the message.",
		Errors:      []int{http.StatusNotFound},
		Responses:   map[string]*huma.Response{"200": jsonReply[wire.MessageState](api, "The message.", nil)},
	}, h.getState)
}

func (in *searchInput) args() (args db.SearchMessagePreviewsParams, invalid *wire.Error) {
	order, err := input.Enum(in.Order, "newest", "oldest")
	if err != nil {
		return args, wire.BadField("order", "must be newest or oldest")
	}
	args = db.SearchMessagePreviewsParams{Queue: codec.NilIfEmpty(in.Queue), Partition: codec.NilIfEmpty(in.Partition),
		TransactionID: codec.NilIfEmpty(in.TransactionID), Key: codec.NilIfEmpty(in.Key), Text: codec.NilIfEmpty(in.Text),
		Sort: order, MaxRows: in.Limit, After: codec.NilIfEmpty(in.After)}
	if in.Match != "" {
		if args.Match = []byte(in.Match); !json.Valid(args.Match) || !utf8.Valid(args.Match) {
			return args, wire.BadField("match", `must be JSON, such as {"order": 102}`)
		}
	}
	if in.MessageID != "" {
		id, err := uuid.Parse(in.MessageID)
		if err != nil {
			return args, wire.BadField("messageId", "must be a UUID")
		}
		args.MessageID = &id
	}
	if in.Offset >= 0 {
		args.AtOffset = &in.Offset
	}
	args.Since, args.Until, invalid = readRange(in.From, in.To)
	return args, cmp.Or(invalid, checkNames(named{"queue", in.Queue}, named{"partition", in.Partition}),
		checkTexts(named{"transactionId", in.TransactionID}, named{"key", in.Key}, named{"text", in.Text}))
}

func (h *searchHandler) search(ctx context.Context, in *searchInput) (*rawReply, error) {
	args, invalid := in.args()
	if invalid != nil {
		return nil, invalid
	}
	previews, invalid := in.Preview.parse("preview", false)
	if invalid != nil {
		return nil, invalid
	}
	args.TenantID, args.MaxBytes = auth.Tenant(ctx), maxBytes(previews)
	found, err := readDocument[searchResult](ctx, h.base, "search messages", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.SearchMessagePreviews(ctx, args)
	})
	if err != nil {
		return nil, err
	}
	out := append(listBuffer(found.Messages, func(m *storedMessage) int { return len(codec.Deref(m.Payload)) }), `{"messages":[`...)
	for i := range found.Messages {
		if i > 0 {
			out = append(out, ',')
		}
		out = found.Messages[i].appendTo(out, h.keyring.For(args.TenantID))
	}
	return endPage(strconv.AppendInt(append(out, `],"scannedPartitions":`...), found.ScannedPartitions, 10), found.Next), nil
}

func (h *searchHandler) getState(ctx context.Context, in *messageAtInput) (*rawReply, error) {
	partition, err := uuid.Parse(in.PartitionID)
	if err != nil {
		return nil, wire.BadField("partitionId", "must be a UUID")
	}
	state, err := readDocument[messageState](ctx, h.base, "get a message", func(ctx context.Context, q db.Querier) ([]byte, error) {
		return q.GetMessageState(ctx, db.GetMessageStateParams{PartitionID: partition, AtOffset: in.Offset, TenantID: auth.Tenant(ctx)})
	})
	if err != nil {
		return nil, err
	}
	out := state.Message.appendTo([]byte(`{"message":`), h.keyring.For(auth.Tenant(ctx)))
	out = append(append(out, `,"groups":`...), h.keyring.For(auth.Tenant(ctx)).DecryptErrorsInJSON(state.Groups)...)
	return &rawReply{ContentType: "application/json", Body: append(out, '}')}, nil
}

// appendTo appends the message with its payload byte for byte; a JSON encoder would reformat it.
func (m *storedMessage) appendTo(out []byte, cipher encryption.Cipher) []byte {
	payload, encrypted := cipher.Display(m.Payload)
	out = codec.AppendText(append(out, `{"queue":`...), m.Queue)
	out = codec.AppendText(append(out, `,"partition":`...), m.Partition)
	out = codec.AppendText(append(out, `,"partitionId":`...), m.PartitionID)
	out = strconv.AppendInt(append(out, `,"offset":`...), m.Offset, 10)
	out = codec.AppendText(append(out, `,"id":`...), m.ID)
	out = codec.AppendText(append(out, `,"transactionId":`...), m.TransactionID)
	out = codec.AppendOptional(append(out, `,"key":`...), m.Key)
	out = codec.AppendOptional(append(out, `,"traceId":`...), m.TraceID)
	out = codec.AppendOptional(append(out, `,"producerSub":`...), m.ProducerSub)
	out = codec.AppendHeaders(out, cipher.DisplayHeaders(m.RawHeaders))
	out = codec.AppendText(append(out, `,"createdAt":`...), m.CreatedAt.Format(millisLayout))
	if m.PayloadPreview != nil {
		out, encrypted = appendPreview(out, *m.PayloadPreview)
	}
	out = strconv.AppendBool(append(out, `,"isEncrypted":`...), encrypted)
	return append(codec.AppendData(append(out, `,"data":`...), payload), '}')
}
