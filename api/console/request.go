package console

import (
	"cmp"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// request is a request to the console.
type request struct {
	*http.Request
	console *console
	name    string // of the page or action
	query   url.Values
	token   string
	user    wire.Identity
	// findOwnTask is findTask for the queue in the URL. It calls the API only once.
	findOwnTask func() (*wire.TaskStats, error)
	// findOwnQueue is queueStats for the queue in the URL. It calls the API only once.
	findOwnQueue func() (wire.QueueStats, error)
	// fixedGroup is taskGroupOf for the queue in the URL. It calls the API only once.
	fixedGroup func() string
	// isUncertain says that an earlier submission of the same form may have taken effect.
	isUncertain bool
	// effects are those that the dialog has declared.
	effects []effect
}

// handler writes a response, or writes nothing and returns an error.
type handler func(http.ResponseWriter, *request) error

// Limits for reading a form.
const (
	maxFormBytes = 4 << 20
	formTimeout  = time.Minute
)

// public adapts a handler that needs no login.
func (c *console) public(handle handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, raw *http.Request) {
		r := &request{Request: raw, console: c, name: strings.TrimPrefix(raw.URL.Path, "/console/"), token: tokenOf(raw)}
		r.findOwnTask = sync.OnceValues(func() (*wire.TaskStats, error) { return findTask(r, r.queue()) })
		r.findOwnQueue = sync.OnceValues(func() (wire.QueueStats, error) { return queueStats(r, r.queue()) })
		r.fixedGroup = sync.OnceValue(func() string { return taskGroupOf(r, r.queue()) })
		var err error
		if r.query, err = url.ParseQuery(raw.URL.RawQuery); err != nil {
			r.fail(w, r.damagedAddress(err))
		} else if err = handle(w, r); err != nil {
			r.fail(w, err)
		}
	})
}

// pageTenantHeader names the tenant of the page from which the script sends a request, or is "default".
const pageTenantHeader = "Regent-Page-Tenant"

// private adapts a handler for visitors whom the API accepts.
func (c *console) private(handle handler) http.Handler {
	return c.public(func(w http.ResponseWriter, r *request) error {
		if err := r.identify(); err != nil {
			return err
		}
		// A page must not show a panel or a dialog of another tenant. A submission has the tenant in its form.
		if shown := r.Header.Get(pageTenantHeader); shown != "" && shown != cmp.Or(r.frame("").Tenant, "default") && !r.isSubmitted() {
			w.Header().Set("HX-Refresh", "true")
			return conflict("This page belongs to another tenant than your current login.")
		}
		return handle(w, r)
	})
}

// readForm parses a body of at most limit bytes into r.PostForm.
func (r *request) readForm(w http.ResponseWriter, limit int64) error {
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(formTimeout)) // not every writer supports deadlines
	r.Body = http.MaxBytesReader(w, r.Body, limit)
	if err := r.ParseForm(); err != nil {
		return wire.BadRequest("The form cannot be read: " + err.Error())
	}
	_ = control.SetReadDeadline(time.Time{})
	return nil
}

// require returns an error if a parameter is absent. The empty string is a valid name.
func (r *request) require(names ...string) error {
	for _, name := range names {
		if !r.query.Has(name) {
			return wire.BadField(name, "is missing from the address")
		}
	}
	return nil
}

func (r *request) render(w http.ResponseWriter, status int, node ui.Node) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(status)
	_ = node.Render(r.Context(), w) // fails only if the browser has disconnected
}

// fail reports an error as plain text to the page's script, and as a page otherwise.
func (r *request) fail(w http.ResponseWriter, err error) {
	switch status := statusOf(err); {
	case r.Header.Get("HX-Request") != "":
		http.Error(w, r.sentence(err), status)
	case status == http.StatusUnauthorized:
		redirect(w, link("login", "next", r.here()))
	default:
		r.render(w, status, ui.ErrorPage(errorTitle(status), r.sentence(err)))
	}
}

// statusOf returns the HTTP status of an error, or 200 for nil.
func statusOf(err error) int {
	if err == nil {
		return http.StatusOK
	}
	if known, ok := errors.AsType[*wire.Error](err); ok {
		return known.GetStatus()
	}
	return http.StatusInternalServerError
}

func notFound(text string) error { return wire.NewError(http.StatusNotFound, "", text) }

func pageNotFound(http.ResponseWriter, *request) error { return notFound("This page does not exist.") }
