package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"regent.local/regent/api"
	"regent.local/regent/cmd/internal/clitest"
)

// row holds what an interface says about one queue, group or message, with names and values in one spelling.
type row map[string]string

// fieldNames maps the names of SQL columns and JSON fields to the headings of tables.
var fieldNames = map[string]string{
	"sizebytes": "size", "retainedbytes": "storedsize", "lagseconds": "lag", "groupstate": "state", "consumergroup": "group",
	"queuename": "queue", "totallag": "pending", "maxtimelag": "lag", "total": "messages", "deadletter": "deadletters",
}

func (r row) set(name, value string) {
	name = strings.NewReplacer(" ", "", "_", "").Replace(strings.ToLower(name))
	value = strings.NewReplacer("(no group)", queueMode, "–", "-", "<nil>", "-").Replace(strings.TrimSpace(value))
	switch {
	case name == "lagseconds" || name == "maxtimelag":
		value = days(value + "s")
	case name == "lag":
		value = days(value)
	case name == "size" || name == "storedsize":
		value = strings.TrimRight(value, " B")
	case name == "state":
		value = strings.ReplaceAll(strings.ToLower(value), " ", "_")
	case name == "heldby" || name == "queue":
		value, _, _ = strings.Cut(value, " ") // without a count or a badge
	}
	if other, renamed := fieldNames[name]; renamed {
		name = other
	}
	r[name] = value
}

// days returns the whole days of a duration in a table. It leaves anything else, such as a count, recognizably wrong.
func days(text string) string {
	if whole, _, found := strings.Cut(text, "d"); found {
		return whole
	}
	d, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	if err != nil {
		return "not a duration: " + text
	}
	return strconv.Itoa(int(d.Hours() / 24))
}

func (r row) with(name, value string) row {
	changed := row{}
	maps.Copy(changed, r)
	changed[name] = value
	return changed
}

var columnGap = regexp.MustCompile(`\s{2,}`)

func splitCells(line string) []string { return columnGap.Split(strings.TrimSpace(line), -1) }

// parseRows reads a table of expected values.
func parseRows(table string) (rows []row) {
	lines := strings.Split(strings.TrimSpace(table), "\n")
	for _, line := range lines[1:] {
		r := row{}
		for i, cell := range splitCells(line) {
			r[splitCells(lines[0])[i]] = cell
		}
		rows = append(rows, r)
	}
	return rows
}

// find returns the row about the same queue and group as want. Some routes call the subject of a row its name.
func find(rows []row, want row) row {
	for _, r := range rows {
		same := func(key string) bool {
			return want[key] == "" || want[key] == r[key] || r[key] == "" && want[key] == r["name"]
		}
		if same("queue") && same("group") {
			return r
		}
	}
	return nil
}

// agree checks that a source has the wanted rows and no others, and shows the wanted value of each named fact.
func agree(t *testing.T, source string, want, got []row, facts string) {
	t.Helper()
	assert.Len(t, got, len(want), source)
	for _, w := range want {
		for fact := range strings.FieldsSeq(facts) {
			if shown := find(got, w)[fact]; shown != w[fact] {
				t.Errorf("%s: %s of %s %s is %q, not %q", source, fact, w["queue"], w["group"], shown, w[fact])
			}
		}
	}
}

// interfaces reaches one database in every way. Its server runs no maintenance, so nothing changes by itself.
type interfaces struct {
	conn     *pgx.Conn
	url      string
	backends map[string][]string
}

func newInterfaces(t *testing.T, database string) interfaces {
	dsn, conn := ownDatabase(t, database)
	require.Equal(t, 0, clitest.Call(t, "", "migrate", "up", "--dsn", dsn).Code)
	pool, err := pgxpool.New(t.Context(), dsn)
	require.NoError(t, err)
	server, err := api.New(api.DefaultConfig(), pool, nil)
	require.NoError(t, err)
	listener := httptest.NewServer(server.Handler())
	t.Cleanup(func() {
		listener.Close()
		assert.NoError(t, server.Stop(context.Background()))
		pool.Close()
	})
	return interfaces{conn, listener.URL, map[string][]string{"HTTP": {"--url", listener.URL}, "SQL": {"--dsn", dsn}}}
}

func (in interfaces) sql(t *testing.T, query string, args ...any) []row {
	t.Helper()
	var text []byte
	if !assert.NoError(t, in.conn.QueryRow(t.Context(), `SELECT coalesce(json_agg(r), '[]') FROM (`+query+`) r`, args...).Scan(&text), query) {
		return nil
	}
	return jsonRows(t, text, "")
}

func (in interfaces) get(t *testing.T, path string) string {
	t.Helper()
	response, err := http.Get(in.url + path)
	require.NoError(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.Equal(t, http.StatusOK, response.StatusCode, "%s: %s", path, body)
	return string(body)
}

func (in interfaces) api(t *testing.T, route, field string) []row {
	t.Helper()
	return jsonRows(t, []byte(in.get(t, "/api/v1/"+route)), field)
}

// jsonRows reads an object or an array of objects, which is the named field of the document if there is one.
func jsonRows(t *testing.T, text []byte, field string) (rows []row) {
	var document any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	require.NoError(t, decoder.Decode(&document))
	if field != "" {
		document = document.(map[string]any)[field]
	}
	items, isList := document.([]any)
	if !isList {
		items = []any{document}
	}
	for _, item := range items {
		fields, r := item.(map[string]any), row{}
		for _, nested := range []string{"messages", "totals"} {
			if counts, ok := fields[nested].(map[string]any); ok {
				delete(fields, nested)
				maps.Copy(fields, counts)
			}
		}
		// These older fields have a meaning of their own.
		delete(fields, "lag")
		if _, isGroup := fields["totalLag"]; isGroup {
			delete(fields, "state")
		}
		for name, value := range fields {
			r.set(name, fmt.Sprint(value))
		}
		rows = append(rows, r)
	}
	return rows
}

// cliRows runs a command and reads the table of its output whose first heading is first.
func cliRows(t *testing.T, backend []string, first string, args ...string) (rows []row) {
	t.Helper()
	got := clitest.Call(t, "", slices.Concat(args, backend, []string{"-o", "table"})...)
	assert.Equal(t, 0, got.Code, "%v: %s", args, got.Err)
	var headings []string
	for line := range strings.Lines(got.Out) {
		switch cells := splitCells(line); {
		case headings == nil && cells[0] == first:
			headings = cells
		case headings != nil && len(cells) != len(headings):
			return rows
		case headings != nil:
			rows = append(rows, newRow(headings, cells))
		}
	}
	return rows
}

func newRow(headings, cells []string) row {
	r := row{}
	for i, cell := range cells {
		r.set(headings[i], cell)
	}
	return r
}

// console returns the figures of a page as one row, or else the rows of its table.
func (in interfaces) console(t *testing.T, page string) (rows []row) {
	t.Helper()
	document, err := html.Parse(strings.NewReader(in.get(t, "/console/"+page)))
	require.NoError(t, err)
	if labels := textsOf(document, "dt"); len(labels) > 0 {
		return []row{newRow(labels, textsOf(document, "dd"))}
	}
	for node := range document.Descendants() {
		if cells := textsOf(node, "td"); node.Data == "tr" && len(cells) > 0 {
			rows = append(rows, newRow(textsOf(document, "th"), cells))
		}
	}
	return rows
}

// textsOf returns the text of each element with the tag.
func textsOf(root *html.Node, tag string) (texts []string) {
	for element := range root.Descendants() {
		if element.Type != html.ElementNode || element.Data != tag {
			continue
		}
		var words []string
		for node := range element.Descendants() {
			if node.Type == html.TextNode {
				words = append(words, strings.Fields(node.Data)...)
			}
		}
		texts = append(texts, strings.Join(words, " "))
	}
	return texts
}
