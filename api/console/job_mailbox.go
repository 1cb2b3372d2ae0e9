package console

import (
	"fmt"
	"net/http"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func sendValueButton(r *request, j wire.Job) ui.Node {
	return ui.If(orZero(j.Details).AcceptsValues, r.button(ui.Neutral, "Send value", "send-to-job", params("reference", j.Reference)))
}

func sendValueDialog(r *request) (ui.Dialog, error) {
	return ui.Dialog{Title: "Send a value", Submit: "Send",
		Command: command("job send", []string{r.query.Get("reference"), "VALUE"}),
		Body: ui.Join(ui.Paragraph("The job receives this value after those that are already in its mailbox. The value cannot be taken back."),
			ui.Field{Name: "value", Label: "Value", Hint: jsonHint, Multiline: true, Required: true})}, nil
}

func sendValue(r *request) (outcome, error) {
	value, err := parseJSON("Value", r.PostForm.Get("value"))
	if err != nil {
		return outcome{}, err
	}
	// An encoder would reformat the value.
	body := fmt.Appendf(nil, `{"value":%s}`, value)
	_, err = call[wire.SendResponse](r, http.MethodPost, apiPath("jobs/%s/mailbox", r.query.Get("reference")), body)
	return outcome{summary: "Sent a value to the job."}, err
}

// mailboxValueState says what has become of a value in a mailbox.
func mailboxValueState(e wire.JournalEntry) ui.Node {
	switch e.State {
	case "unread":
		return ui.Badge(ui.Accent, "Unread")
	case "returned":
		return ui.Muted("returned when the mailbox was closed")
	}
	return ui.Muted(e.State)
}
