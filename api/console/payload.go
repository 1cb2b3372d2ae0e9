package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"encoding/json/jsontext"
	"fmt"
	"net/http"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// excerptBytes limits the values in a list.
const excerptBytes = 160

func idExcerpt(id string) ui.Node { return ui.Excerpt(ui.DisplayName(wire.Clip(id, excerptBytes))) }

// bytesText returns a key, a header or a value as text, or else as hex digits.
func bytesText(b []byte) string { return ui.DisplayName(wire.TextOrHex(b)) }

// recordExcerpt is payloadExcerpt for the value of a message.
func recordExcerpt(m wire.StoredMessage, searched string) ui.Node {
	if m.PayloadPreview != nil {
		return payloadExcerpt([]byte(*m.PayloadPreview), m.IsEncrypted, searched)
	}
	record := wire.DecodeRecord(m.Data, nil, m.Headers)
	if record.IsEncoded {
		record.Value = []byte(wire.TextOrHex(record.Value))
	}
	return payloadExcerpt(record.Value, m.IsEncrypted, searched)
}

// payloadExcerpt shows the beginning of a payload, or the part around the searched text if that comes later.
func payloadExcerpt(payload []byte, encrypted bool, searched string) ui.Node {
	if encrypted {
		return ui.Badge(ui.Neutral, "Encrypted")
	}
	const context = excerptBytes / 4
	if at := bytes.Index(payload, []byte(searched)); at > context && at+len(searched) > excerptBytes {
		return ui.Excerpt("..." + wire.Clip(strings.ToValidUTF8(string(payload[at-context:]), ""), excerptBytes))
	}
	return ui.Excerpt(wire.Clip(string(payload), excerptBytes))
}

// plain returns the record for a JSON value that has no headers.
func plain(payload []byte) wire.Record { return wire.Record{Value: payload} }

// payloadView shows a value with a link to the named download. An encrypted one is shown on request.
func payloadView(r *request, record wire.Record, encrypted bool, download string) ui.Node {
	if encrypted && r.query.Get("decrypt") != "true" {
		return ui.Empty("This payload is stored encrypted", "", ui.LinkButton(r.here("decrypt", "true"), "Show payload"))
	}
	format := ui.AsJSON
	switch {
	case record.IsEncoded && wire.IsText(record.Value):
		format = ui.AsText
	case record.IsEncoded:
		format = ui.AsHex
	case record.Time != nil && string(record.Value) == "null":
		return ui.Paragraph("The record has no value. In a compacted queue it deletes its key.")
	}
	return ui.Join(ui.Payload(format(record.Value)),
		ui.Footer(ui.Plural(len(record.Value), "byte"), ui.LinkButton(withQuery(download, r.query), "Download")))
}

// getWithData is get for a response with a payload at the given JSON pointer. It also returns that payload with the
// whitespace around it, which is part of a Kafka record's value, and which a decoder drops.
func getWithData[T any](r *request, route string, pointer jsontext.Pointer) (result T, data []byte, err error) {
	body, err := get[json.RawMessage](r, route, nil)
	if err != nil {
		return result, nil, err
	}
	decoder := jsontext.NewDecoder(bytes.NewReader(body), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for err == nil && decoder.StackPointer() != pointer {
		_, err = decoder.ReadToken()
	}
	afterName := decoder.InputOffset()
	if err = cmp.Or(err, decoder.SkipValue(), json.Unmarshal(body, &result)); err != nil {
		return result, nil, fmt.Errorf("decode the API's response: %w", err)
	}
	end := len(body) - len(bytes.TrimLeft(body[decoder.InputOffset():], " \t\r\n"))
	_, data, _ = bytes.Cut(body[afterName:end], []byte(":"))
	return result, data, nil
}

func setAttachment(w http.ResponseWriter, contentType, filename string) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Disposition", "attachment; filename="+filename)
}

// sendPayload sends a value as a file, unless loading it failed.
func sendPayload(w http.ResponseWriter, record wire.Record, loadErr error) error {
	switch {
	case loadErr != nil:
		return loadErr
	case record.IsEncoded:
		setAttachment(w, "application/octet-stream", "payload.bin")
	default:
		setAttachment(w, "application/json", "payload.json")
	}
	_, _ = w.Write(record.Value) // fails only if the browser has disconnected
	return nil
}
