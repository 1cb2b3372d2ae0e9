package console

import (
	"errors"
	"net/http"
	"runtime/debug"
	"slices"
	"sync"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// page is a route that shows data.
type page struct {
	section  string   // label of its entry in the navigation
	required []string // query parameters
	// layout describes the page. It calls the API only for its heading; the panels do the rest.
	layout func(*request) (ui.Heading, []panel)
}

// panel is a part of a page. The page's URL with panel=id returns only its body.
type panel struct {
	id, title string
	controls  ui.Node
	load      loader
	live      bool // refreshed periodically, so it may read only stored counts or one page of rows
	deferred  bool // may be slow, so the browser requests it separately
}

// loader returns the body of a panel. The body is ignored if there is an error.
type loader func(*request) (ui.Node, error)

func (p page) serve(w http.ResponseWriter, r *request) error {
	if err := r.require(p.required...); err != nil {
		return r.damagedAddress(err)
	}
	heading, panels := p.layout(r)
	if r.query.Has("panel") {
		return p.servePanel(w, r, panels)
	}
	loaded, errs := make([]ui.Panel, len(panels)), make([]error, len(panels))
	var loading sync.WaitGroup
	for i, part := range panels {
		loading.Go(func() { loaded[i], errs[i] = part.initial(r) })
	}
	loading.Wait()
	status := statusOf(errs[0])
	if err := p.missing(r, panels[0], errs[0]); err != nil {
		status, heading.Buttons, heading.Tabs = http.StatusNotFound, nil, nil
		loaded = []ui.Panel{{ID: "missing", Body: ui.Empty("Not found", r.sentence(err))}}
	}
	if slices.Contains(p.required, "queue") && r.queue() == "" {
		warning := ui.Notice(ui.Warning, "An empty name cannot be used as a filter, so charts, trends and lists for this queue may cover all queues.")
		loaded = slices.Insert(loaded, 0, ui.Panel{ID: "unnamed", Body: warning})
	}
	section := p.section
	if heading.Tabs != nil { // the pages of one queue or task
		section = heading.Parents[0].Label
	}
	frame := r.frame(section)
	frame.Result = r.takeResult(w)
	r.render(w, status, ui.Page(frame, heading, loaded))
	return nil
}

// missing returns why the subject of a page does not exist, or nil. The first panel shows the subject, and failure is its error.
func (p page) missing(r *request, first panel, failure error) error {
	isFilteredList := len(p.required) == 0 && first.controls != nil // it stays, so that the filter can be corrected
	switch status := statusOf(failure); {
	case status == http.StatusNotFound:
		return failure
	case status == http.StatusBadRequest && !isFilteredList:
		return r.damagedAddress(failure)
	case status == http.StatusServiceUnavailable:
		return nil
	}
	return r.missingQueue()
}

func (r *request) damagedAddress(cause error) error {
	return notFound("The address is damaged. " + r.sentence(cause))
}

// missingQueue returns an error if the URL names a queue that does not exist, and for which no timer or schedule waits.
func (r *request) missingQueue() error {
	if r.queue() == "" {
		return nil
	}
	_, err := r.findOwnQueue()
	if status := statusOf(err); status == http.StatusBadRequest {
		return r.damagedAddress(err)
	} else if status != http.StatusNotFound {
		return nil
	}
	// If these lists cannot be read, the pages that show them report that.
	timers, _ := get[wire.TimerPage](r, apiPath("timers/%s", r.queue()), params("limit", "1"))
	schedules, _ := get[wire.SchedulePage](r, "schedules", params("queue", r.queue(), "limit", "1"))
	if len(timers.Rows)+len(schedules.Schedules) > 0 {
		return nil
	}
	return err
}

// listAfterDeletion returns the list of a queue's timers or schedules, or that of all if the queue has consisted of the deleted one.
func (r *request) listAfterDeletion(list string) string {
	if r.missingQueue() != nil {
		return list
	}
	return link(list, "queue", r.queue())
}

func (p page) servePanel(w http.ResponseWriter, r *request, panels []panel) error {
	i := slices.IndexFunc(panels, func(p panel) bool { return p.id == r.query.Get("panel") })
	if i < 0 {
		return notFound("This panel does not exist.")
	}
	body, err := panels[i].load(r)
	if i == 0 {
		failure := err
		if panels[0].deferred { // the reloaded page would not have this error
			failure = nil
		}
		if missing := p.missing(r, panels[0], failure); missing != nil {
			w.Header().Set("HX-Refresh", "true") // an open page loses its other panels and its buttons
			return missing
		}
	}
	if err == nil {
		r.render(w, http.StatusOK, body)
	}
	return err
}

// initial returns the panel as it first appears. It runs outside the request's goroutine, where a
// panic would end the process.
func (p panel) initial(r *request) (view ui.Panel, err error) {
	view = ui.Panel{ID: p.id, Title: p.title, Controls: p.controls, Live: p.live, URL: withQuery(r.name, with(r.query, "panel", p.id))}
	defer func() {
		if cause := recover(); cause != nil {
			r.console.Log.ErrorContext(r.Context(), "console panel panicked", "page", r.name, "cause", cause, "stack", string(debug.Stack()))
			err = errors.New("internal error")
		}
		if err != nil {
			view.Body, view.Error, view.Unavailable = nil, r.sentence(err), statusOf(err) == http.StatusServiceUnavailable
		}
	}()
	if !p.deferred {
		view.Body, err = p.load(r)
	}
	return view, err
}

// fixed returns a panel loader for content that needs no API call.
func fixed(content ui.Node) loader {
	return func(*request) (ui.Node, error) { return content, nil }
}

// shared returns a constructor for panel loaders that show parts of one API response.
func shared[T any](r *request, fetch func(*request) (T, error)) func(view func(*request, T) (ui.Node, error)) loader {
	once := sync.OnceValues(func() (T, error) { return fetch(r) })
	return func(view func(*request, T) (ui.Node, error)) loader {
		return func(r *request) (ui.Node, error) {
			value, err := once()
			if err != nil {
				return nil, err
			}
			return view(r, value)
		}
	}
}
