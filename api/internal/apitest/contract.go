package apitest

import (
	"bytes"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"

	"github.com/santhosh-tekuri/jsonschema/v6"

	"regent.local/regent/api"
)

// contract validates responses against the document that the server publishes.
type contract struct {
	mu       sync.Mutex
	compiler *jsonschema.Compiler
	document map[string]any
	segments map[string][]string // of each documented path
}

var theContract = sync.OnceValue(func() *contract {
	text, err := api.OpenAPI("test", "/openapi.json")
	if err != nil {
		panic(err)
	}
	document, err := jsonschema.UnmarshalJSON(bytes.NewReader(text))
	if err != nil {
		panic(err)
	}
	compiler := jsonschema.NewCompiler()
	compiler.DefaultDraft(jsonschema.Draft2020)
	if err := compiler.AddResource("mem://openapi.json", document); err != nil {
		panic(err)
	}
	c := &contract{compiler: compiler, document: document.(map[string]any), segments: map[string][]string{}}
	for template := range c.document["paths"].(map[string]any) {
		c.segments[template] = strings.Split(template, "/")
	}
	return c
})

// Document returns the decoded OpenAPI document. Callers must not change it.
func Document() map[string]any { return theContract().document }

// check returns an error if the document does not allow a response.
func (c *contract) check(method, target string, r Response) error {
	if method == http.MethodHead {
		return nil
	}
	template := c.template(target)
	if template == "" {
		return c.checkUndocumented(target, r)
	}
	item := c.document["paths"].(map[string]any)[template].(map[string]any)
	op, ok := item[strings.ToLower(method)].(map[string]any)
	if !ok {
		if r.Status == http.StatusUnauthorized || r.Status == http.StatusForbidden {
			return c.checkJSON("#/components/schemas/Error", r)
		}
		if r.Status != http.StatusMethodNotAllowed || r.Header.Get("Allow") == "" {
			return fmt.Errorf("a wrong method must answer 405 with Allow")
		}
		return c.checkJSON("#/components/schemas/Error", r)
	}
	status := strconv.Itoa(r.Status)
	response, ok := op["responses"].(map[string]any)[status].(map[string]any)
	if !ok {
		return fmt.Errorf("status %s is not documented for %s", status, template)
	}
	content, _ := response["content"].(map[string]any)
	switch {
	case r.Status == http.StatusFound:
		return nil
	case content == nil:
		return checkEmpty(r)
	case content["text/html"] != nil && strings.HasPrefix(r.Header.Get("Content-Type"), "text/html"):
		return nil
	}
	if response["content"].(map[string]any)["text/plain"] != nil {
		return checkText(r)
	}
	return c.checkJSON("#/paths/"+EscapePointer(template)+"/"+strings.ToLower(method)+"/responses/"+status+"/content/application~1json/schema", r)
}

// checkUndocumented checks responses of paths that the document does not name.
func (c *contract) checkUndocumented(target string, r Response) error {
	switch {
	case r.Status == http.StatusOK && (strings.HasPrefix(target, "/openapi") || strings.HasPrefix(target, "/docs")):
		return nil
	case r.Status == http.StatusNotFound, r.Status == http.StatusMethodNotAllowed, r.Status == http.StatusUnauthorized, r.Status == http.StatusForbidden:
		return c.checkJSON("#/components/schemas/Error", r)
	}
	return fmt.Errorf("the document names no such path")
}

// checkText checks a response of which the document says only that it is text.
func checkText(r Response) error {
	if kind := r.Header.Get("Content-Type"); !strings.HasPrefix(kind, "text/plain;") {
		return fmt.Errorf("content type %q", kind)
	}
	return nil
}

// checkEmpty checks a response that the document gives no content.
func checkEmpty(r Response) error {
	if len(r.Body) != 0 || r.Header.Get("Content-Length") != "" || r.Header.Get("Content-Type") != "" {
		return fmt.Errorf("the response must have no body, got headers %v", r.Header)
	}
	return nil
}

// checkJSON validates a JSON response against the schema at a JSON pointer.
func (c *contract) checkJSON(pointer string, r Response) error {
	if kind := r.Header.Get("Content-Type"); kind != "application/json" {
		return fmt.Errorf("content type %q", kind)
	}
	value, err := jsonschema.UnmarshalJSON(bytes.NewReader(r.Body))
	if err != nil {
		return err
	}
	c.mu.Lock()
	schema, err := c.compiler.Compile("mem://openapi.json" + pointer)
	c.mu.Unlock()
	if err != nil {
		return fmt.Errorf("compile %s: %w", pointer, err)
	}
	return schema.Validate(value)
}

// template finds the documented path that a request path belongs to.
func (c *contract) template(target string) string {
	path, _, _ := strings.Cut(target, "?")
	parts := strings.Split(path, "/")
	best := ""
	for template, segments := range c.segments {
		if fits(segments, parts) && (best == "" || strings.Count(template, "{") < strings.Count(best, "{")) {
			best = template
		}
	}
	return best
}

// fits reports whether the segments of a path match those of a template. Keys may contain slashes.
func fits(template, parts []string) bool {
	if last := len(template) - 1; len(parts) > last && (template[last] == "{key}" || template[last] == "{timerKey}") {
		return strings.Join(parts[last:], "/") != "" && fits(template[:last], parts[:last])
	}
	if len(template) != len(parts) {
		return false
	}
	for i, want := range template {
		if want == parts[i] {
			continue
		}
		if !strings.HasPrefix(want, "{") || parts[i] == "" && want != "{queue}" && want != "{partition}" || parts[i] == "." || parts[i] == ".." {
			return false
		}
	}
	return true
}

// EscapePointer makes a path usable inside a JSON pointer inside a URL fragment.
func EscapePointer(path string) string {
	return strings.NewReplacer("~", "~0", "/", "~1", "{", "%7B", "}", "%7D").Replace(path)
}
