package regent

import (
	"bytes"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"io"
	"net/http"
	"slices"
	"strings"
)

// recognize returns a retryable error if a successful response is not Regent's, because a proxy has sent it instead.
// Regent's responses name its release. A mock lacks that header and a proxy may remove it, so any other response must
// have one of the marks of its route's result. The TypeScript and Python clients have the same rule.
func recognize(r *http.Request, response *http.Response) error {
	if response.StatusCode/100 != 2 || response.Header.Get(releaseHeader) != "" {
		return nil
	}
	marks := marksOf(r)
	if len(marks) == 0 { // the route has no JSON to go by
		return nil
	}
	body, err := io.ReadAll(response.Body)
	response.Body.Close()
	response.Body = io.NopCloser(bytes.NewReader(body))
	if err != nil || slices.ContainsFunc(marksIn(response.StatusCode, body), func(m string) bool { return slices.Contains(marks, m) }) {
		return err
	}
	return foreign(response.StatusCode)
}

func foreign(status int) *Error {
	return &Error{Status: status, Text: "the response is not from Regent", Retryable: true}
}

// marksOf returns the marks of the routes that match the end of a request's path, which may have a prefix.
func marksOf(r *http.Request) (marks []string) {
	path := strings.Split(r.URL.EscapedPath(), "/")
	matches := func(pattern, segment string) bool { return pattern == segment || strings.HasPrefix(pattern, "{") }
	for route, listed := range resultMarks {
		template, hasMethod := strings.CutPrefix(route, r.Method+" /")
		if !hasMethod {
			continue
		}
		if patterns := strings.Split(template, "/"); slices.EqualFunc(patterns, path[max(len(path)-len(patterns), 0):], matches) {
			marks = append(marks, strings.Fields(listed)...)
		}
	}
	return marks
}

// marksIn returns the marks that a response has.
func marksIn(status int, body []byte) (marks []string) {
	if status == http.StatusNoContent {
		return []string{"204"}
	}
	if jsontext.Value(body).Kind() == '[' && jsontext.Value(body).IsValid(storedJSON) {
		return []string{"[]"}
	}
	var members map[string]jsontext.Value
	if jsonv2.Unmarshal(body, &members, storedJSON) != nil || members == nil {
		return nil
	}
	for name := range members {
		marks = append(marks, name)
	}
	return append(marks, "*")
}
