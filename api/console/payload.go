package console

import (
	"bytes"
	"net/http"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// excerptBytes limits the values in a list.
const excerptBytes = 160

func idExcerpt(id string) ui.Node { return ui.Excerpt(ui.DisplayName(wire.Clip(id, excerptBytes))) }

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

// payloadView shows a payload with a link to the named download. An encrypted one is shown on request.
func payloadView(r *request, payload []byte, encrypted bool, download string) ui.Node {
	if encrypted && r.query.Get("decrypt") != "true" {
		return ui.Empty("This payload is stored encrypted", "", ui.LinkButton(r.here("decrypt", "true"), "Show payload"))
	}
	return ui.Join(ui.Payload(payload), ui.Footer(ui.Plural(len(payload), "byte"), ui.LinkButton(withQuery(download, r.query), "Download")))
}

func setAttachment(w http.ResponseWriter, contentType, filename string) {
	w.Header().Set("Content-Type", contentType)
	w.Header().Set("Content-Disposition", "attachment; filename="+filename)
}

// sendPayload sends the payload as a file, unless loading it failed.
func sendPayload(w http.ResponseWriter, payload []byte, loadErr error) error {
	if loadErr == nil {
		setAttachment(w, "application/json", "payload.json")
		_, _ = w.Write(payload) // fails only if the browser has disconnected
	}
	return loadErr
}
