package console

import (
	"encoding/json"
	"fmt"
	"net/http"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func signalButton(r *request, j wire.Job) ui.Node {
	wait := orZero(orZero(j.Details).Awaiting)
	return ui.If(wait.Kind == "signal_wait", r.button(ui.Accent, "Send signal", "signal-job", params("reference", j.Reference, "name", wait.Name)))
}

func signalJobDialog(r *request) (ui.Dialog, error) {
	name := r.query.Get("name")
	return ui.Dialog{Title: "Send signal “" + name + "”", Submit: "Send",
		Command: command("job signal", []string{r.query.Get("reference"), name, "VALUE"}),
		Body: ui.Join(ui.Paragraph("The job continues with this value. It keeps the first signal of each name, so the value cannot be changed afterward."),
			ui.Field{Name: "value", Label: "Value", Hint: jsonHint + " Enter null if the job needs no value.", Multiline: true, Required: true})}, nil
}

func signalJob(r *request) (outcome, error) {
	value, err := parseJSON("Value", r.PostForm.Get("value"))
	if err != nil {
		return outcome{}, err
	}
	name := r.query.Get("name")
	quoted, _ := json.Marshal(name) // strings always encode
	// An encoder would reformat the value.
	body := fmt.Appendf(nil, `{"name":%s,"value":%s}`, quoted, value)
	result, err := call[wire.SignalResponse](r, http.MethodPost, apiPath("jobs/%s/signals", r.query.Get("reference")), body)
	if result.Duplicate {
		err = wire.NewError(http.StatusConflict, "", "Nothing was changed, because the job already has a signal with this name.")
	}
	return outcome{summary: "Sent signal “" + name + "”."}, err
}
