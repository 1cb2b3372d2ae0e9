package console

import (
	"cmp"
	"crypto/rand"
	"net/http"
	"net/url"
	"strings"

	"github.com/a-h/templ"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// action is a route that changes something. GET returns a dialog that describes the change, and
// POST applies it. The query string holds the scope, and the form what the user typed.
//
// Every action is applied once for each dialog (receipt.go), and only in the dialog's tenant, if its subject is still as the dialog
// has shown it (subject.go), and if it does no more harm than the dialog has announced (effects.go).
type action struct {
	needs    permission
	required []string              // query parameters
	confirm  func(*request) string // returns what the user must type
	dialog   func(*request) (ui.Dialog, error)
	apply    func(*request) (outcome, error)
	// subject is nil if the action concerns nothing that can change except the queue in its URL, or if apply checks that itself.
	subject subject
	// repeatable says that applying the action twice does no more than applying it once.
	repeatable bool
}

// outcome is the result of an action.
type outcome struct {
	summary  string  // logged, and shown on the next page
	location string  // the next page; empty reloads the current one
	progress ui.Node // replaces the dialog instead of leaving the page
}

// reply is an outcome as the browser gets it, and as its receipt keeps it.
type reply struct {
	Summary  string `json:"summary,omitempty"`
	Location string `json:"location,omitempty"`
	Progress string `json:"progress,omitempty"` // HTML
	Step     int32  `json:"step,omitempty"`
	Form     string `json:"form,omitempty"` // the digest of what was submitted in that step
}

const resultCookie = "regent_result"

// denied returns why the visitor may not use the action, or "".
func (a action) denied(r *request) string {
	if r.console.ReadOnly {
		return "The console is read-only on this server."
	}
	return r.lacks(a.needs)
}

func (a action) check(r *request) error {
	if reason := a.denied(r); reason != "" {
		return wire.NewError(http.StatusForbidden, "", reason)
	}
	return r.require(a.required...)
}

func (a action) confirmation(r *request) string {
	if a.confirm == nil {
		return ""
	}
	return a.confirm(r)
}

func (a action) serveDialog(w http.ResponseWriter, r *request) error {
	if err := a.check(r); err != nil {
		return err
	}
	// The traits are read first, so that a change while the dialog is being prepared is noticed too.
	traits, err := a.traits(r)
	if err != nil {
		return err
	}
	dialog, err := a.dialog(r)
	if err != nil {
		return err
	}
	if dialog.Submit != "" {
		dialog.URL, dialog.Confirm = cmp.Or(dialog.URL, r.here()), a.confirmation(r)
	}
	if dialog.Submit != "" && !dialog.Preview {
		dialog.Body = ui.Join(dialog.Body,
			ui.Hidden(dialogField, newDialogID()), ui.Hidden(stepField, "0"), ui.Hidden(saltField, rand.Text()),
			ui.Hidden(tenantField, r.user.Tenant), ui.Hidden(traitsField, encodeTraits(traits)), ui.Hidden(effectsField, encodeEffects(r.effects)))
	}
	r.render(w, http.StatusOK, dialog)
	return nil
}

func (a action) serveChange(w http.ResponseWriter, r *request) error {
	if err := a.check(r); err != nil {
		return err
	}
	if err := r.readForm(w, maxFormBytes); err != nil {
		return err
	}
	// A name that is shown in quotes may be typed without them.
	if want, typed := a.confirmation(r), r.PostForm.Get("confirm"); typed != want && (typed == "" || ui.DisplayName(typed) != want) {
		return wire.BadRequest("The name does not match. Type " + want + " to confirm.")
	}
	result, err := a.once(r)
	log := r.console.Log.With("action", r.name, "scope", wire.Clip(r.URL.RawQuery, 4096),
		"subject", cmp.Or(orZero(r.user.Subject), r.applicationUser()), "tenant", r.user.Tenant, "address", r.RemoteAddr)
	if err != nil {
		log.WarnContext(r.Context(), "console action failed", "error", err)
		return err
	}
	log.InfoContext(r.Context(), "console action", "result", result.Summary)
	if result.Progress != "" {
		r.render(w, http.StatusOK, templ.Raw(result.Progress))
		return nil
	}
	r.setCookie(w, resultCookie, url.QueryEscape(wire.Clip(result.Summary, 1000)))
	if result.Location == "" {
		w.Header().Set("HX-Refresh", "true")
	} else {
		w.Header().Set("HX-Redirect", result.Location)
	}
	return nil
}

// change applies the action if its dialog is still valid.
func (a action) change(r *request, s submission) (reply, error) {
	if s.hasExpired() {
		return reply{}, conflict("Nothing was changed, because this dialog is more than an hour old. Open it again.")
	}
	if err := resolveNames(r.PostForm, nameFields...); err != nil {
		return reply{}, err
	}
	if err := a.checkSubject(r); err != nil {
		return reply{}, err
	}
	if err := a.checkEffects(r, s); err != nil {
		return reply{}, err
	}
	result, err := a.apply(r)
	if err != nil {
		return reply{}, err
	}
	var progress strings.Builder
	err = ui.Join(result.progress).Render(r.Context(), &progress)
	return reply{result.summary, result.location, progress.String(), s.step, s.form}, err
}

// takeResult returns the summary of the previous action once.
func (r *request) takeResult(w http.ResponseWriter) string {
	summary, _ := url.QueryUnescape(cookieValue(r.Request, resultCookie)) // a damaged cookie shows nothing
	if summary != "" {
		r.setCookie(w, resultCookie, "")
	}
	return summary
}

// button returns a button that opens an action's dialog, or says why the visitor cannot use it.
func (r *request) button(tone ui.Tone, label, name string, scope url.Values) ui.Button {
	return ui.Button{Label: label, Tone: tone, URL: withQuery(name, scope), Denied: r.console.actions[name].denied(r)}
}
