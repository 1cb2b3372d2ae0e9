package console

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/google/uuid"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func pushDialog(r *request) (ui.Dialog, error) {
	return ui.Dialog{Title: "Push a message to " + ui.DisplayName(r.queue()), Submit: "Push", Body: ui.Join(
		ui.Field{Name: "payload", Label: "Payload", Hint: jsonHint, Multiline: true, Required: true},
		pushFields(r.query.Get("partition"), "", nil),
	)}, nil
}

// pushFields proposes a transaction id, so that submitting a form twice stores one message.
func pushFields(partition, key string, headers wire.Headers) ui.Node {
	return ui.Join(
		ui.Field{Name: "partition", Label: "Partition", Value: formatName(partition), Placeholder: "Default"},
		ui.Field{Name: "key", Label: "Key", Value: formatName(key), Hint: "Optional. A compacted queue keeps the newest message of each key."},
		headersField(headers),
		ui.Field{Name: "transactionId", Label: "Transaction id", Value: uuid.NewString(), Hint: "A repeated id is stored once."})
}

func push(r *request) (outcome, error) {
	payload, err := parseJSON("Payload", r.PostForm.Get("payload"))
	if err != nil {
		return outcome{}, err
	}
	headers, err := readHeadersField(r)
	if err != nil {
		return outcome{}, err
	}
	return pushPayload(r, r.queue(), payload, headers)
}

func pushCopyDialog(r *request) (ui.Dialog, error) {
	state, err := messageState(r)
	return ui.Dialog{Title: "Push a copy", Submit: "Push", Body: ui.Join(
		ui.Paragraph("Every group of the queue receives a new message with the same payload."),
		ui.If(state.Message.IsEncrypted, ui.Notice(ui.Warning, "The copy is encrypted only if its queue has encryption enabled.")),
		ui.Field{Name: "queue", Label: "Queue", Value: formatName(state.Message.Queue), Required: true},
		pushFields(state.Message.Partition, orZero(state.Message.Key), state.Message.Headers),
	)}, err
}

func pushCopy(r *request) (outcome, error) {
	state, err := messageState(r)
	if err != nil {
		return outcome{}, err
	}
	destination, err := queueStats(r, r.PostForm.Get("queue"))
	if err != nil {
		return outcome{}, err
	}
	headers, err := readHeadersField(r)
	if err != nil {
		return outcome{}, err
	}
	return pushPayload(r, destination.Name, state.Message.Data, headers)
}

// pushPayload inserts the payload into the request as it is, because an encoder would reformat it.
func pushPayload(r *request, queue string, payload json.RawMessage, headers wire.Headers) (outcome, error) {
	item := map[string]any{"queue": queue}
	if len(headers) > 0 {
		item["headers"] = headers
	}
	for _, name := range []string{"partition", "key", "transactionId"} {
		if value := r.PostForm.Get(name); value != "" {
			item[name] = value
		}
	}
	fields, _ := json.Marshal(item) // strings always encode
	results, err := call[[1]wire.PushResult](r, http.MethodPost, "push", fmt.Appendf(nil, `{"items":[{"payload":%s,%s]}`, payload, fields[1:]))
	if err != nil {
		return outcome{}, err
	}
	result, location := results[0], link("messages", "queue", queue)
	switch result.Status {
	case "queued":
		return outcome{summary: "Pushed message " + result.TransactionID + " to " + ui.DisplayName(queue) + ".", location: location}, nil
	case "buffered":
		return outcome{summary: "Message " + result.TransactionID + " is in the spool and will be stored later.", location: location}, nil
	case "duplicate":
		return outcome{}, wire.NewError(http.StatusConflict, "", "The queue already has a message with this transaction id, or an unfinished job with the same unique key.")
	}
	return outcome{}, errors.New("the message was not stored: " + result.Error)
}
