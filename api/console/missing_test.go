package console_test

import (
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/console"
)

// requireOneNotFound checks that a page says so once, and has no button, panel or other error.
func (s site) requireOneNotFound(target string) {
	s.t.Helper()
	page := s.get(target)
	require.Equal(s.t, http.StatusNotFound, page.Code, "%s: %s", target, page.text())
	require.Contains(s.t, page.text(), "Not found", target)
	for _, node := range page.elements("hx-get") {
		require.Empty(s.t, attribute(node, "hx-get"), target)
	}
	for _, failure := range page.elements("data-error") {
		require.Empty(s.t, textOf(failure), target)
	}
}

func TestPagesOfWhatIsGone(t *testing.T) {
	s := newSite(t)
	s.populate("orders")
	s.populateTask("orders")
	s.populateJournal("orders")
	var pages []*url.URL
	for path, targets := range s.crawl("orders") {
		for _, target := range targets {
			address, err := url.Parse(target)
			require.NoError(t, err)
			if slices.Contains(console.PageNames(), path) && !address.Query().Has("panel") {
				pages = append(pages, address)
			}
		}
	}
	for _, page := range pages {
		for _, name := range []string{"queue", "reference", "partitionId", "id"} {
			for _, damaged := range []string{"none", "\x00", "0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70"} {
				if query := page.Query(); query.Has(name) {
					query.Set(name, damaged)
					s.requireOneNotFound(page.Path + "?" + query.Encode())
				}
			}
		}
	}

	s.deleteEverything()
	for _, queue := range []string{"taskorders", "stepsorders", "spawnorders", "chatorders"} {
		s.ok(s.send(http.MethodDelete, "/api/v1/resources/queues/"+queue, ""))
	}
	for _, page := range pages {
		if strings.Contains(page.RawQuery, "queue=") || page.Query().Has("reference") || page.Query().Has("partitionId") || page.Query().Has("id") {
			s.requireOneNotFound(page.String())
		}
	}
	require.Equal(t, "true", s.get("dead-letters?queue=orders&panel=causes").Header().Get("HX-Refresh"), "an open page is reloaded")
	for _, dialog := range []string{"push?queue=orders", "pause-queue?queue=orders&paused=true", "limit-group?queue=orders&group=orders"} {
		require.Equal(t, http.StatusNotFound, s.get(dialog).Code, dialog)
	}
}

func TestTimersAndSchedulesCanPrecedeTheirQueue(t *testing.T) {
	s := newSite(t)
	s.sql(`SELECT queen.schedule_v1('later', '1', now() + '1 day', 'first'), queen.set_schedule_v1('periodic', 'second', '@yearly', '1')`)
	for page, want := range map[string]string{"timers?queue=later": "first", "schedules?queue=periodic": "second"} {
		require.Contains(t, s.text(page), want)
		require.NotContains(t, s.text(page), "Delete queue")
	}
	dialog := s.get("cancel-timer?queue=later&key=first")
	s.push(object{"queue": "later", "payload": 1})
	s.ok(s.submit(dialog))
}
