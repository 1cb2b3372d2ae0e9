package console

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

func kvPage(r *request) (ui.Heading, []panel) {
	if !r.query.Has("namespace") {
		return ui.Heading{Title: "Key-value store"},
			[]panel{{id: "namespaces", controls: r.quickFilter("search", "Namespace"), load: loadNamespaces, deferred: true}}
	}
	return ui.Heading{Title: ui.DisplayName(r.query.Get("namespace")), Parents: []ui.NavLink{{Label: "Key-value store", URL: "kv"}}},
		[]panel{{id: "keys", controls: r.quickFilter("prefix", "Key prefix"), load: loadKeys, live: true}}
}

// maxNamespaces is the page size of the namespaces, which the API returns all at once.
const maxNamespaces = 100

func loadNamespaces(r *request) (ui.Node, error) {
	list, err := get[wire.KVNamespaceList](r, "resources/kv/namespaces", nil)
	namespaces := slices.DeleteFunc(list.Namespaces, func(n wire.KVNamespace) bool {
		return n.Namespace <= r.query.Get("after") || !strings.Contains(n.Namespace, r.query.Get("search"))
	})
	if len(namespaces) == 0 {
		return r.emptyList(ui.Empty("No keys", "A namespace appears here when a key is stored in it."), "search"), err
	}
	next := ""
	if len(namespaces) > maxNamespaces {
		namespaces, next = namespaces[:maxNamespaces], namespaces[maxNamespaces-1].Namespace
	}
	table := ui.NewTable("Namespaces", ui.Col("Namespace"), ui.Num("Keys"))
	for _, n := range namespaces {
		table.Add(n.Namespace, ui.Link(link("kv", "namespace", n.Namespace), ui.Name(n.Namespace)), ui.Count(n.Keys))
	}
	return ui.Join(table, r.pager("The counts include expired keys that await deletion.", next)), nil
}

func listKeys(r *request, prefix, after string, limit int32) (wire.KVPage, error) {
	return post[wire.KVPage](r, "resources/kv/list", wire.KVListRequest{Namespace: r.query.Get("namespace"), Prefix: prefix, After: after, Limit: &limit})
}

func loadKeys(r *request) (ui.Node, error) {
	list, err := listKeys(r, r.query.Get("prefix"), r.query.Get("after"), pageRows)
	table := ui.NewTable("Keys", ui.Col("Key"), ui.Col("Value"), ui.Col("Updated"), ui.Col("Expires"))
	for _, entry := range list.Rows {
		table.Add(entry.Key, ui.Link(withQuery("key", with(r.scope("namespace"), "key", entry.Key)), idExcerpt(entry.Key)),
			payloadExcerpt(entry.Value, false, ""), ui.Time(entry.UpdatedAt), expiry(entry))
	}
	return ui.Join(table.Or(r.emptyList(ui.Empty("No keys", ""), "prefix")), r.pager("", orZero(list.NextAfter))), err
}

func expiry(entry wire.KVEntry) ui.Node {
	if entry.ExpiresAt == nil {
		return ui.Muted("Never")
	}
	return ui.Time(*entry.ExpiresAt)
}

// kvEntry reads the key in the URL, which is the first key with that prefix.
func kvEntry(r *request) (wire.KVEntry, error) {
	list, err := listKeys(r, r.query.Get("key"), "", 1)
	if len(list.Rows) == 0 || list.Rows[0].Key != r.query.Get("key") {
		return wire.KVEntry{}, cmp.Or(err, notFound("The key does not exist or has expired."))
	}
	return list.Rows[0], nil
}

// reservedNamespace holds the outputs of jobs, which only their handlers can change.
const reservedNamespace = "regent.jobs"

func keyPage(r *request) (ui.Heading, []panel) {
	show, namespace := shared(r, kvEntry), r.query.Get("namespace")
	heading := ui.Heading{
		Title:   ui.DisplayName(r.query.Get("key")),
		Parents: []ui.NavLink{{Label: "Key-value store", URL: "kv"}, {Label: ui.DisplayName(namespace), URL: link("kv", "namespace", namespace)}},
	}
	if scope := r.scope("namespace", "key"); namespace != reservedNamespace {
		heading.Buttons = []ui.Node{r.button(ui.Danger, "Delete key", "delete-key", scope), r.button(ui.Accent, "Edit value", "edit-key", scope)}
	}
	return heading, []panel{{id: "details", load: show(keyDetails), live: true}, {id: "value", title: "Value", load: show(keyValue), live: true}}
}

func keyDetails(_ *request, entry wire.KVEntry) (ui.Node, error) {
	return ui.Facts(ui.Labeled("Updated", ui.Time(entry.UpdatedAt)), ui.Labeled("Expires", expiry(entry)),
		ui.Labeled("Version", ui.Code(fmt.Sprint(entry.Version)))), nil
}

func keyValue(r *request, entry wire.KVEntry) (ui.Node, error) {
	return payloadView(r, plain(entry.Value), false, "key-payload"), nil
}

func downloadKey(w http.ResponseWriter, r *request) error {
	entry, err := kvEntry(r)
	return sendPayload(w, plain(entry.Value), err)
}

func confirmKey(r *request) string { return ui.DisplayName(r.query.Get("key")) }

func deleteKeyDialog(r *request) (ui.Dialog, error) {
	entry, err := kvEntry(r)
	namespace, version := r.query.Get("namespace"), fmt.Sprint(entry.Version)
	return ui.Dialog{
		Title: "Delete key " + ui.DisplayName(entry.Key), Submit: "Delete key", Danger: true, URL: r.here("version", version),
		Body:    ui.Notice(ui.Danger, "This permanently deletes the key from namespace "+namespace+", unless it changes in the meantime."),
		Command: command("kv delete", []string{namespace, entry.Key}, "--expect", version, "--yes"),
	}, err
}

func deleteKey(r *request) (outcome, error) {
	version, err := parseInt("version", r.query.Get("version"))
	if err != nil {
		return outcome{}, err
	}
	op := wire.KVOperation{Op: "delete", Namespace: r.query.Get("namespace"), Key: r.query.Get("key"), Expect: &version}
	response, err := post[wire.KVResponse](r, "kv", wire.KVRequest{Operations: []wire.KVOperation{op}})
	if err == nil && !orZero(response.Results[0].Applied) {
		err = wire.NewError(http.StatusConflict, "", "The key was changed or deleted in the meantime.")
	}
	return outcome{summary: "Deleted key " + ui.DisplayName(op.Key) + ".", location: link("kv", "namespace", op.Namespace)}, err
}
