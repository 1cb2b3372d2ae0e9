package console

import (
	"net/http"
	"net/url"
	"strings"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/export"
	"regent.local/regent/api/wire"
)

// exportButton downloads all matches of the filter that the query has.
func exportButton(download string, query url.Values) ui.Node {
	query = with(query)
	query.Del("after")
	query.Del("limit")
	return ui.LinkButton(withQuery(download, query), "Export")
}

// exportFirst offers to save the dead letters that a dialog is about to delete, and whatever the other links export.
func exportFirst(deadLetters url.Values, others ...ui.Node) ui.Node {
	return ui.Inline(append(others, ui.LinkButton(withQuery("export-dead-letters", deadLetters), "Export dead letters"))...)
}

// exportQueueFirst is exportFirst for the contents of a queue.
func exportQueueFirst(queue string, isTask bool) ui.Node {
	scope := params("queue", queue)
	if isTask { // its jobs include the delayed ones
		return exportFirst(scope, ui.LinkButton(withQuery("export-jobs", scope), "Export jobs"))
	}
	return exportFirst(scope, ui.LinkButton(withQuery("export", scope), "Export messages"))
}

func exportMessages(w http.ResponseWriter, r *request) error {
	query, err := messageQuery(r)
	if err != nil {
		return err
	}
	if query.Has("offset") { // the list begins there, and continues in its order
		bound := "lastOffset"
		if strings.EqualFold(query.Get("order"), "oldest") {
			bound = "firstOffset"
		}
		query.Set(bound, query.Get("offset"))
	}
	for _, name := range []string{"offset", "order", "limit", "after"} {
		query.Del(name)
	}
	return sendExport(w, r, "messages/export", query, "messages.ndjson")
}

func exportDeadLetters(w http.ResponseWriter, r *request) error {
	query, err := deadLetterQuery(r)
	if err != nil {
		return err
	}
	return sendExport(w, r, "dlq/export", query, "dead-letters.ndjson")
}

func exportJobs(w http.ResponseWriter, r *request) error {
	query, err := jobQuery(r)
	if err != nil {
		return err
	}
	return sendExport(w, r, "jobs/export", query, "jobs.ndjson")
}

// sendExport streams the pages of a route as a file. A failure before the first record is shown as a page.
func sendExport(w http.ResponseWriter, r *request, route string, query url.Values, filename string) error {
	setAttachment(w, "application/x-ndjson", filename)
	records, err := export.Write(w, func(after string) (wire.ExportPage, error) {
		return exportPage(r, route, with(query, "after", after))
	})
	switch {
	case err == nil:
		return nil
	case records == 0:
		w.Header().Del("Content-Disposition")
		return err
	}
	r.console.Log.WarnContext(r.Context(), "console export failed", "records", records, "error", err)
	_ = http.NewResponseController(w).Flush() // the last line has the reason
	panic(http.ErrAbortHandler)               // so that the browser reports a failed download
}

// exportPage waits for the visitor's rate limit, which a large export would otherwise always exceed.
func exportPage(r *request, route string, query url.Values) (wire.ExportPage, error) {
	for {
		page, err := get[wire.ExportPage](r, route, query)
		if statusOf(err) != http.StatusTooManyRequests {
			return page, err
		}
		select {
		case <-time.After(time.Second):
		case <-r.Context().Done():
			return page, err
		}
	}
}
