package console_test

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"

	"regent.local/regent/api"
	"regent.local/regent/api/console"
	"regent.local/regent/api/console/internal/ui"
)

const markup = `"'><marquee id=x>a/b?&amp;%2F#`

// crawl follows links, panels and buttons, and checks that each loads without an error or a user's
// markup. Of URLs that differ only in names it visits one. It returns the URLs by path.
func (s site) crawl(search string) map[string][]string {
	visited, seen := map[string][]string{}, map[string]bool{}
	for pending := []string{"./", "search?q=" + url.QueryEscape(search)}; len(pending) > 0; pending = pending[1:] {
		target, _, _ := strings.Cut(pending[0], "#")
		path, rawQuery, _ := strings.Cut(target, "?")
		query, _ := url.ParseQuery(rawQuery)
		path = cmp.Or(path, "./")
		shape := fmt.Sprint(path, slices.Sorted(maps.Keys(query)), query["panel"], query["sort"], query["state"])
		if path == "job" && !query.Has("panel") || path == "jobs" && !query.Has("state") { // the buttons depend on the job's state
			shape += query.Get("reference") + query.Get("queue")
		}
		if path == "queue" || path == "task" { // the buttons depend on its kind, and the links on its limits
			shape += query.Get("queue")
		}
		if seen[shape] {
			continue
		}
		seen[shape], visited[path] = true, append(visited[path], target)
		require.NotRegexp(s.t, `^/|:`, path, "links are relative")
		page := s.get(target)
		require.Equal(s.t, http.StatusOK, page.Code, "%s: %s", target, page.text())
		if path == "../docs" || !strings.HasPrefix(page.Header().Get("Content-Type"), "text/html") {
			continue
		}
		require.NotContains(s.t, page.Body.String(), "<marquee", target)
		for _, failure := range page.elements("data-error") {
			require.Empty(s.t, textOf(failure), target)
		}
		if !query.Has("sort") && !query.Has("range") {
			pending = append(pending, page.links()...)
		}
	}
	return visited
}

// links returns the URLs that need no input from the user, and a change of options.
func (r response) links() (urls []string) {
	for node := range r.document().Descendants() {
		switch target := attribute(node, "href") + attribute(node, "src") + attribute(node, "hx-get"); {
		case target == "" || attribute(node, "hx-include") != "":
		case !strings.HasPrefix(target, "configure"):
			urls = append(urls, target)
		case len(r.elements("disabled")) == 0:
			urls = append(urls, target+"&set.task="+url.QueryEscape(markup))
		}
	}
	return urls
}

func TestEveryPageForEveryRole(t *testing.T) {
	s := newSite(t)
	s.populate(markup)
	s.populateTask(markup)
	s.populateJournal(markup)
	s.sql(`SELECT queen.configure_queue_v1($1, '{"retryBackoffMs": 3600000}')`, markup)
	s.consume(markup, markup, "failed", markup)
	before, everything := s.contents(), s.crawl("first"+markup)
	for name, c := range map[string]struct {
		visitor site
		denied  []string
	}{
		"admin":             {s.as("admin", ""), nil},
		"read-write":        {s.as("read-write", ""), []string{"delete-queue", "delete-group", "purge", "delete-dead-letters", "pause", "pause-queue", "pause-group", "lift-holds", "limit-group", "dead-letter-message", "delete-stream", "adopt-task", "detach-task"}},
		"read-only":         {s.as("read-only", ""), console.ActionNames()},
		"read-only server":  {s.server(func(cfg *api.Config) { cfg.ReadOnly = true }), console.ActionNames()},
		"read-only console": {s.server(func(cfg *api.Config) { cfg.Console = api.ConsoleReadOnly }), console.ActionNames()},
	} {
		t.Run(name, func(t *testing.T) {
			c.visitor.t = t
			visited := c.visitor.crawl(markup)
			require.Subset(t, slices.Collect(maps.Keys(visited)), console.ViewNames())
			for _, action := range console.ActionNames() {
				require.Equal(t, slices.Contains(c.denied, action), visited[action] == nil, "the button for %s", action)
			}
			for _, action := range c.denied {
				for _, method := range []string{http.MethodGet, http.MethodPost} {
					require.Equal(t, http.StatusForbidden, c.visitor.send(method, everything[action][0], "").Code, action)
				}
			}
		})
	}
	anonymous, producer := s.server(requireKeys), s.as("write-only", "")
	for _, path := range append(console.ViewNames(), console.ActionNames()...) {
		require.Regexp(t, `^login\?next=`, anonymous.get(everything[path][0]).Header().Get("Location"), path)
		require.Equal(t, http.StatusForbidden, producer.get(everything[path][0]).Code, path)
	}
	require.Equal(t, before, s.contents(), "viewing and previewing change nothing")
	require.Contains(t, s.text("dead-letters"), strings.Repeat(markup+" ", 4))
}

func TestNamesThatLookLikePaths(t *testing.T) {
	for _, name := range []string{"..", "/"} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.populate(name)
			s.populateTask(name)
			s.populateJournal(name)
			require.Subset(t, slices.Collect(maps.Keys(s.crawl(name))), console.ViewNames())
		})
	}
}

func TestTenantSeesOnlyItsOwn(t *testing.T) {
	const id = "00000000-0000-0000-0000-0000000000aa"
	s := newSite(t)
	s.populate("private")
	s.populateTask("private")
	s.populateJournal("private")
	byKey := s.as("admin", id)
	byProxy := s.server(func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true }).with("X-Queen-Tenant", id)
	byKey.push(object{"queue": "mine", "payload": 1})
	require.NotContains(t, byKey.crawl("mine"), "pause")
	for path, targets := range s.crawl("priv") {
		for _, target := range targets {
			if body := byKey.get(target).Body.String(); !strings.Contains(path, "/") || path == "./" {
				require.NotContains(t, body, "firstprivate", target)
				require.True(t, strings.Contains(target, "private") || !strings.Contains(body, "private"), target)
			}
		}
	}
	for _, tenant := range []site{byKey, byProxy} {
		require.Contains(t, tenant.text("queues"), "mine")
		require.Equal(t, http.StatusNotFound, tenant.get("queue?queue=private").Code)
	}
}

func TestEmptyStatesAndPaging(t *testing.T) {
	s := newSite(t)
	s.crawl("nothing")
	require.Contains(t, s.text("./"), "regent push orders")
	s.sql("SELECT queen.push_v1('queue-' || i, '1') FROM generate_series(100, 159) i")
	first := s.get("queues?sort=name&search=queue")
	require.Contains(t, first.text(), "queue-149 – – – – – – – – – 60 queues. Not counted yet.")
	second := s.follow(first, "Next page")
	require.Regexp(t, "Held by queue-150 .* queue-159", second.text())
	require.Equal(t, second.text(), s.follow(s.follow(second, "First page"), "Next page").text())
	require.Contains(t, s.follow(s.get("queues?search=none"), "Clear filter").text(), "60 queues")

	s.push(object{"queue": "", "payload": 1})
	require.Contains(t, s.follow(s.get("queues?sort=name"), `""`).text(), "may cover all queues")
}

func TestInvalidAddresses(t *testing.T) {
	s := newSite(t)
	for target, want := range map[string]string{
		"queue":                   "Queue is missing",
		"queue?queue=none":        "Queue none does not exist",
		"queues?search=%zz":       "The address is damaged",
		"queues?sort=color":       "Sort must be",
		"queues?panel=none":       "This panel does not exist",
		"messages?from=yesterday": "“From” must be a time",
		"none":                    "This page does not exist",
	} {
		page := s.get(target)
		require.Contains(t, []int{http.StatusBadRequest, http.StatusNotFound}, page.Code, target)
		require.Contains(t, page.text(), want)
	}
}

func TestPayloadsStayExact(t *testing.T) {
	s := newSite(t, func(cfg *api.Config) { cfg.EncryptionKey = strings.Repeat("ab", 32) })
	payload := `{"n":  9007199254740993,"price":1.50,"text":"<\u00e9` + strings.Repeat("x", 70_000) + `"}`
	s.call("configure", object{"queue": "secrets", "options": object{"encryptionEnabled": true}})
	s.ok(s.submit(s.get("push?queue=secrets"), "payload", payload, "transactionId", "original"))
	s.ok(s.submit(s.follow(s.follow(s.get("messages"), "original"), "Push a copy"), "transactionId", "copy"))

	const jobs = "jobs?queue=secrets&panel=list"
	list := s.get("messages")
	hidden := s.follow(list, "copy")
	require.NotContains(t, list.text()+hidden.text()+s.text(jobs)+s.follow(s.get(jobs), "secrets copy").text()+s.text("messages?order=oldest"), "price")
	shown := s.follow(hidden, "Show payload")
	require.Contains(t, shown.text(), `"n": 9007199254740993, "price": 1.50, "text": "<\u00e9x`)
	require.Contains(t, shown.text(), "Only the first 64 KiB")
	require.Equal(t, payload, s.follow(shown, "Download").Body.String())
}

func TestExportCoversAllPagesInOrder(t *testing.T) {
	s := newSite(t)
	var items []object
	for i := range 1100 {
		items = append(items, object{"queue": []string{"even", "odd"}[i%2], "payload": i})
	}
	s.push(items...)
	lines := slices.Collect(strings.Lines(s.follow(s.get("messages?queue=even"), "Export").Body.String()))
	require.Len(t, lines, 550)
	for i, line := range lines {
		require.Contains(t, line, fmt.Sprintf(`"data":%d}`, 2*i))
	}
}

func TestUnavailableDatabaseKeepsTheFrame(t *testing.T) {
	s := newSite(t)
	pool, err := pgxpool.New(t.Context(), "host="+t.TempDir()) // a directory without a socket
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	s.db = &dbtest.Database{Pool: pool}
	page := s.server().get("queue?queue=orders")
	require.Equal(t, http.StatusServiceUnavailable, page.Code)
	require.Len(t, page.elements("data-unavailable"), 3)
}

func TestDisabledStoreIsNotAnOutage(t *testing.T) {
	s := newSite(t)
	s.call("system/kv-timers", object{"kv": false})
	page := s.get("kv?namespace=settings")
	require.Empty(t, page.elements("data-unavailable"))
	require.Contains(t, page.text(), "disabled")
}

// Queues are counted at different times. A list states the oldest, and shows ages as they were at each count.
func TestListsStateTheirOldestCount(t *testing.T) {
	s := newSite(t)
	for _, name := range []string{"a", "b"} {
		s.sql(`SELECT queen.push_v1($1, '1')`, name)
		s.sql(`SELECT queen.pop_v1($1, 1, 'g', p_subscription_mode => 'all')`, name)
	}
	s.sql(`SELECT queen.log_refresh_all_stats_v1()`)
	s.sql(`UPDATE queen.stats SET last_computed_at = '2020-01-01 10:00:42Z', oldest_pending_at = '2020-01-01 10:00:00Z'
		WHERE queue_id = (SELECT id FROM queen.queues WHERE name = 'b')`)
	s.sql(`UPDATE queen.group_stats g SET oldest_pending_at = s.oldest_pending_at FROM queen.stats s WHERE s.queue_id = g.queue_id`)
	for _, page := range []string{"queues?sort=name", "groups?sort=name"} {
		text := s.text(page)
		require.Contains(t, text, "at 10:00:42 UTC", page)
		require.Contains(t, text, ui.FormatSeconds(42), page)
	}
}
