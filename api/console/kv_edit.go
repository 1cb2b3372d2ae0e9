package console

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func editKeyDialog(r *request) (ui.Dialog, error) {
	entry, err := kvEntry(r)
	var value bytes.Buffer
	_ = json.Indent(&value, entry.Value, "", "  ") // a stored value is valid
	return ui.Dialog{Title: "Edit key " + ui.DisplayName(entry.Key), Submit: "Save", URL: r.here("version", fmt.Sprint(entry.Version)), Body: ui.Join(
		ui.Field{Name: "value", Label: "Value", Value: value.String(), Hint: jsonHint, Multiline: true, Required: true},
		ui.Facts(ui.Labeled("Expires", expiry(entry))),
		ui.Paragraph("The key keeps its expiry. Nothing is saved if it changes in the meantime."),
	)}, err
}

func editKey(r *request) (outcome, error) {
	version, versionErr := parseInt("version", r.query.Get("version"))
	value, err := parseJSON("Value", r.PostForm.Get("value"))
	if err = cmp.Or(versionErr, err); err != nil {
		return outcome{}, err
	}
	op := wire.KVOperation{Op: "put", Namespace: r.query.Get("namespace"), Key: r.query.Get("key"), Value: value, Expect: &version, KeepExpiry: true}
	response, err := post[wire.KVResponse](r, "kv", wire.KVRequest{Operations: []wire.KVOperation{op}})
	if err != nil {
		return outcome{}, err
	}
	switch result := response.Results[0]; {
	case orZero(result.Applied):
		return outcome{summary: "Saved key " + ui.DisplayName(op.Key) + "."}, nil
	case result.Reason == "absent":
		return outcome{}, conflict("Nothing was saved, because the key has been deleted or has expired.")
	default:
		return outcome{}, conflict("Nothing was saved, because the value has changed in the meantime. Open the dialog again to edit the new one.")
	}
}
