package httpapi

import (
	"crypto/rand"
	"encoding/hex"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"
)

// The names "" and "/" are valid, but neither ServeMux nor Huma accepts them as path parameters. They are routed
// under placeholders that no client can know.
var (
	placeholderPrefix                  = rand.Text()
	emptyPlaceholder, slashPlaceholder = Placeholder(""), Placeholder("/")
)

// Placeholder returns a path segment that the routes of this process take for a name.
func Placeholder(name string) string { return placeholderPrefix + hex.EncodeToString([]byte(name)) }

// beforeName lists the path segments that a possibly empty name follows.
var beforeName = []string{"queue", "queues", "partition", "partitions", "consumer-groups"}

// keyedPrefixes lists the paths that continue with one name and then a key, which may contain unescaped slashes.
var keyedPrefixes = []string{"/api/v1/kv/", "/api/v1/timers/"}

var escapeKey = strings.NewReplacer("/", "%2F", ".", "%2E")

// foldKey turns the key at the end of a path into a single segment, so that it is neither split nor normalized.
func foldKey(u *url.URL) {
	for _, prefix := range keyedPrefixes {
		if !strings.HasPrefix(u.Path, prefix) {
			continue
		}
		name, key, _ := strings.Cut(strings.TrimPrefix(u.EscapedPath(), prefix), "/")
		if name == "" || key == "" {
			return
		}
		if key = escapeKey.Replace(key); strings.EqualFold(key, "%2F") {
			key = slashPlaceholder
		}
		u.RawPath = prefix + name + "/" + key
		u.Path, _ = url.PathUnescape(u.RawPath) // EscapedPath returned a valid encoding.
	}
}

// insertPlaceholders replaces the names "" and "/" in a request's path.
func insertPlaceholders(w http.ResponseWriter, u *url.URL) {
	if isCleanPath(u.EscapedPath()) {
		return
	}
	segments := strings.Split(u.EscapedPath(), "/")
	for i := 1; i < len(segments); i++ {
		switch {
		case strings.EqualFold(segments[i], "%2F"):
			segments[i] = slashPlaceholder
		case !slices.Contains(beforeName, segments[i-1]):
		case segments[i] == "" && segments[i-1] != "consumer-groups":
			segments[i] = emptyPlaceholder
			w.Header().Add(warningHeader, "the name after "+segments[i-1]+" is empty")
		}
	}
	u.RawPath = strings.Join(segments, "/")
	u.Path, _ = url.PathUnescape(u.RawPath) // EscapedPath returned a valid encoding.
}

// restoreNames replaces the placeholders in the fields of an operation's input.
func restoreNames(in reflect.Value) {
	switch {
	case in.Kind() == reflect.Struct:
		for i := range in.NumField() { // Fields would allocate, for every request
			restoreNames(in.Field(i))
		}
	case in.Kind() != reflect.String || !in.CanSet():
	case strings.HasPrefix(in.String(), placeholderPrefix):
		name, _ := hex.DecodeString(in.String()[len(placeholderPrefix):]) // Placeholder has encoded it
		in.SetString(string(name))
	}
}
