package console

import (
	"strconv"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// pauseSwitch is a kind of traffic that can be paused.
type pauseSwitch struct{ label, route, effect string }

var pauseSwitches = map[string]pauseSwitch{
	"pushes": {"Pushes", "system/maintenance", "Servers with a spool keep pushes on disk; the others reject them."},
	"pops":   {"Pops", "system/maintenance/pop", "Consumers receive no messages, but can acknowledge those they hold."},
}

func loadPauses(r *request) (ui.Node, error) {
	status, err := get[wire.MaintenanceStatus](r, "system/maintenance", nil)
	table := ui.NewTable("Traffic", ui.Col("Traffic"), ui.Col("State"), ui.Col("While paused"), ui.Actions())
	add := func(traffic string, paused bool) {
		state, verb := ui.Badge(ui.Neutral, "Running"), "Pause "
		if paused {
			state, verb = ui.Badge(ui.Danger, "Paused"), "Resume "
		}
		table.Add(traffic, ui.Text(pauseSwitches[traffic].label), state, ui.Prose(pauseSwitches[traffic].effect),
			r.button(ui.Neutral, verb+traffic, "pause", params("traffic", traffic, "paused", strconv.FormatBool(!paused))))
	}
	add("pushes", status.MaintenanceMode)
	add("pops", status.PopMaintenanceMode)
	return table, err
}

func readPause(r *request) (which pauseSwitch, paused bool, err error) {
	which, known := pauseSwitches[r.query.Get("traffic")]
	if paused, err = strconv.ParseBool(r.query.Get("paused")); err != nil || !known {
		err = wire.BadRequest("traffic must be pushes or pops, and paused must be true or false")
	}
	return which, paused, err
}

func pauseDialog(r *request) (ui.Dialog, error) {
	which, paused, err := readPause(r)
	verb := "Resume"
	if paused {
		verb = "Pause"
	}
	return ui.Dialog{Title: verb + " " + r.query.Get("traffic"), Submit: verb, Danger: paused, Body: ui.Join(
		ui.Paragraph("This applies to all queues, tenants and servers. Direct SQL calls and HTTP transactions are never paused."), ui.If(paused, ui.Notice(ui.Warning, which.effect)),
	)}, err
}

func setPaused(r *request) (outcome, error) {
	which, paused, err := readPause(r)
	if err == nil {
		_, err = post[struct{}](r, which.route, wire.Switch{Enabled: paused})
	}
	if paused {
		return outcome{summary: which.label + " are paused."}, err
	}
	return outcome{summary: which.label + " are running."}, err
}
