package httpapi

import (
	"context"
	"encoding/json"
	"net/http"
	"reflect"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/google/uuid"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/waiting"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// replayer moves dead letters back to a queue, for the dead letter and message routes.
type replayer struct {
	*base
	keyring  *encryption.Keyring
	waiting  *waiting.Tracker
	notifier *notify.Notifier
}

// replay makes one call that moves a dead letter. After a failure, dlqRowRemoved is false, or null
// if the outcome is unknown.
func (h *replayer) replay(ctx context.Context, fn func(context.Context, db.Querier) ([]db.ReplayRow, error)) (rows []db.ReplayRow, failed *statusReply) {
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = fn(ctx, q)
		return err
	})
	if err == nil {
		return rows, nil
	}
	failure := h.fail(ctx, "replay a dead letter", err)
	kept := "false"
	if !pool.NotCommitted(err) {
		failure = wire.NewError(http.StatusInternalServerError, "", failure.Text)
		failure.Retryable, kept = true, "null"
	}
	out := append([]byte(`{"success":false,"dlqRowRemoved":`), kept...)
	if dberr.From(err).Code == "QN503" {
		out = append(out, `,"result":"maintenance"`...)
	}
	return nil, &statusReply{Status: failure.GetStatus(), ContentType: "application/json", RetryAfter: failure.GetHeaders().Get("Retry-After"),
		Body: append(appendFailure(out, failure), '}')}
}

// replayByID moves one dead letter, and encrypts it if its destination requires that.
func (h *replayer) replayByID(ctx context.Context, args db.ReplayDeadLetterParams) ([]db.ReplayRow, *statusReply) {
	rows, failed := h.replay(ctx, func(ctx context.Context, q db.Querier) ([]db.ReplayRow, error) {
		row, err := q.ReplayDeadLetter(ctx, args)
		return []db.ReplayRow{row}, err
	})
	if failed != nil {
		return nil, failed
	}
	return h.replayEncrypted(ctx, rows, args)
}

// replayEncrypted retries a rejected replay with the payload encrypted, because the stored
// functions have no key. They use the envelope only for an encrypted queue.
func (h *replayer) replayEncrypted(ctx context.Context, refused []db.ReplayRow, args db.ReplayDeadLetterParams) ([]db.ReplayRow, *statusReply) {
	if refused[0].Result != "failed" || codec.Deref(refused[0].Code) != "QN409" || pool.IsDirect(ctx) {
		return refused, nil
	}
	args.ID = refused[0].DlqID
	return h.replay(ctx, func(ctx context.Context, q db.Querier) ([]db.ReplayRow, error) {
		letters, err := q.GetDeadLetter(ctx, args.ID, args.TenantID)
		if err != nil || len(letters) == 0 || letters[0].Payload == nil || !json.Valid([]byte(*letters[0].Payload)) {
			return refused, err // the payload is missing or damaged, or the dead letter is gone
		}
		if h.keyring.RequireKey() != nil {
			refused[0].Code, refused[0].Error = &encryption.ErrNoKey.Code, &encryption.ErrNoKey.Text
			return refused, nil
		}
		envelope := h.keyring.For(args.TenantID).Encrypt(*letters[0].Payload)
		args.SealedPayload = &envelope
		row, err := q.ReplayDeadLetter(ctx, args)
		return []db.ReplayRow{row}, err
	})
}

// replayed returns the response for a dead letter that was found.
func (h *replayer) replayed(ctx context.Context, row *db.ReplayRow) *statusReply {
	if row.Result == "failed" {
		status := http.StatusInternalServerError
		if codec.Deref(row.Code) == "QN400" {
			status = http.StatusBadRequest
		}
		refused := wire.NewError(status, codec.Deref(row.Code), codec.Deref(row.Error))
		out := codec.AppendUUID([]byte(`{"success":false,"dlqRowRemoved":false,"result":"failed","dlqId":"`), row.DlqID)
		return &statusReply{Status: refused.GetStatus(), ContentType: "application/json", Body: append(appendFailure(append(out, '"'), refused), '}')}
	}
	if row.Result == "moved" {
		h.waiting.Poke()
		h.notifier.Pushed(auth.Tenant(ctx), row.Queue)
	}
	return &statusReply{Status: http.StatusOK, ContentType: "application/json", Body: renderReplay(row)}
}

// readReplay validates the optional body of a replay.
func readReplay(body []byte) (in wire.ReplayRequest, invalid *wire.Error) {
	if len(body) == 0 {
		return in, nil
	}
	if invalid = codec.Unmarshal(body, &in); invalid != nil {
		return in, invalid
	}
	if in.Queue != nil {
		invalid = trimName("queue", in.Queue)
	}
	if in.Partition != nil && invalid == nil {
		invalid = trimName("partition", in.Partition)
	}
	return in, invalid
}

// trimName trims and validates a destination name in place.
func trimName(field string, value *string) *wire.Error {
	*value = strings.TrimSpace(*value)
	if *value == "" {
		return wire.BadField(field, "must not be blank")
	}
	return checkName(field, *value)
}

// replayResponses documents the responses of a replay. M is the body of its 404.
func replayResponses[M any](api huma.API) map[string]*huma.Response {
	return map[string]*huma.Response{
		"200": jsonReply[wire.ReplayResponse](api, "What became of the dead letter.", replayExample()),
		"404": jsonReply[M](api, "There is no such dead letter.", nil),
	}
}

// documentReplayFailures documents the error bodies of a replay, which Huma overwrites during
// registration.
func documentReplayFailures(api huma.API, op *huma.Operation) {
	schemas := api.OpenAPI().Components.Schemas
	either := &huma.Schema{AnyOf: []*huma.Schema{
		schemas.Schema(reflect.TypeFor[wire.ReplayFailure](), true, "ReplayFailure"), schemas.Schema(reflect.TypeFor[wire.Error](), true, "Error")}}
	for status, text := range map[string]string{
		"500": "It was refused and is kept, or the outcome is not known: see dlqRowRemoved.",
		"503": "Not now; the dead letter is kept.",
	} {
		op.Responses[status].Description = text
		op.Responses[status].Content["application/json"].Schema = either
	}
}

// appendFailure appends the members of an error to an open object.
func appendFailure(out []byte, e *wire.Error) []byte {
	out = codec.AppendText(append(out, `,"error":`...), e.Text)
	out = codec.AppendText(append(out, `,"code":`...), e.Code)
	return strconv.AppendBool(append(out, `,"retryable":`...), e.Retryable)
}

func renderReplay(row *db.ReplayRow) []byte {
	status, id := "duplicate", uuid.Nil
	if row.Result == "moved" && row.MessageID != nil {
		status, id = "queued", *row.MessageID
	}
	out := append([]byte(`{"success":true,"result":"`), row.Result...)
	out = codec.AppendText(append(out, `","queue":`...), row.Queue)
	out = codec.AppendText(append(out, `,"partition":`...), row.Partition)
	out = codec.AppendText(append(out, `,"consumerGroup":`...), row.ConsumerGroup)
	out = codec.AppendUUID(append(out, `,"dlqId":"`...), row.DlqID)
	out = codec.AppendText(append(out, `","originalTransactionId":`...), row.TransactionID)
	if row.Error != nil {
		out = codec.AppendText(append(out, `,"reason":`...), *row.Error)
	}
	out = codec.AppendUUID(append(out, `,"replayedAs":{"index":0,"message_id":"`...), id)
	out = codec.AppendUUID(append(out, `","transaction_id":"dlq:`...), row.DlqID)
	out = codec.AppendText(append(out, `","queueName":`...), row.Queue)
	out = append(append(append(out, `,"status":"`...), status...), `","offset":`...)
	if row.Offset == nil {
		out = append(out, "null"...)
	} else {
		out = strconv.AppendInt(out, *row.Offset, 10)
	}
	return append(strconv.AppendBool(append(out, `},"dlqRowRemoved":`...), row.Result == "moved"), '}')
}
