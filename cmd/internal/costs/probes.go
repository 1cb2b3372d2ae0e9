package main

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"regent.local/regent/cmd/internal/cli"
	"regent.local/regent/cmd/internal/term"
)

//go:embed probes.txt
var probeList string

// probe is a line of probes.txt.
type probe struct{ growth, kind, target string }

func (p probe) String() string { return strings.TrimSpace(p.kind + " " + p.target) }

func probes() (all []probe) {
	for line := range strings.Lines(probeList) {
		if words := strings.Fields(line); len(words) > 1 && words[0] != "#" {
			all = append(all, probe{words[0], words[1], strings.Join(words[2:], " ")})
		}
	}
	return all
}

// repeatable reports whether a second run does the same as the first.
func (p probe) repeatable() bool {
	return p.kind != "jobs" && p.kind != "events" && p.kind != "idle" && !strings.HasSuffix(p.target, " after those")
}

// timer measures the part of a probe that it is given.
type timer func(work func() error) error

func (s *site) run(ctx context.Context, p probe, measure timer) error {
	target := s.subjects.Replace(p.target)
	switch p.kind {
	case "loop":
		return measure(func() error { return s.runLoop(ctx, strings.Fields(target)[0]) })
	case "page":
		return measure(func() error { return s.openPage(ctx, target) })
	case "route":
		return measure(func() error { return s.get(ctx, target, io.Discard) })
	case "command":
		return measure(func() error { return s.runCommand(ctx, strings.Fields(target)) })
	case "query":
		return measure(func() error { return s.query(ctx, target) })
	case "post", "post-all":
		return measure(func() error { return s.post(ctx, target, p.kind == "post-all") })
	case "events":
		return measure(func() error { return s.publishFew(ctx) })
	case "jobs":
		return s.runFewJobs(ctx, target, measure)
	case "idle":
		return s.stayIdle(ctx, target, measure)
	}
	return fmt.Errorf("there is no kind %q", p.kind)
}

func (s *site) get(ctx context.Context, path string, into io.Writer) error {
	return s.request(ctx, http.MethodGet, path, "", into)
}

// post sends the JSON object that follows the path in target. With toEnd, it continues as the clients' queries do.
func (s *site) post(ctx context.Context, target string, toEnd bool) error {
	path, first, _ := strings.Cut(target, " ")
	for body := first; ; {
		var text bytes.Buffer
		var response struct{ Next string }
		if err := s.request(ctx, http.MethodPost, path, body, &text); err != nil {
			return err
		} else if err := json.Unmarshal(text.Bytes(), &response); err != nil || !toEnd || response.Next == "" {
			return err
		}
		body = fmt.Sprintf(`{"after": %q, %s`, response.Next, first[1:])
	}
}

func (s *site) request(ctx context.Context, method, path, body string, into io.Writer) error {
	request, err := http.NewRequestWithContext(ctx, method, s.web.URL+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	response, err := s.web.Client().Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(response.Body)
		return fmt.Errorf("%s: %s: %.300s", path, response.Status, text[max(bytes.Index(text, []byte("<main")), 0):])
	}
	_, err = io.Copy(into, response.Body)
	return err
}

var (
	deferredPanel = regexp.MustCompile(`hx-get="([^"]+)"[^>]* hx-trigger="load`)
	failedPanel   = regexp.MustCompile(`<span data-error>[^<]+`)
)

// openPage requests a page and then, as a browser does, the panels that load separately.
func (s *site) openPage(ctx context.Context, path string) error {
	if strings.HasPrefix(path, "/console/export") {
		return s.get(ctx, path, io.Discard)
	}
	var page bytes.Buffer
	if err := s.get(ctx, path, &page); err != nil {
		return err
	} else if failure := failedPanel.Find(page.Bytes()); failure != nil {
		return fmt.Errorf("a panel failed: %s", failure)
	}
	for _, panel := range deferredPanel.FindAllSubmatch(page.Bytes(), -1) {
		if err := s.get(ctx, "/console/"+html.UnescapeString(string(panel[1])), io.Discard); err != nil {
			return err
		}
	}
	return nil
}

// runCommand runs a command over HTTP, unless it names a database.
func (s *site) runCommand(ctx context.Context, args []string) error {
	if !slices.Contains(args, "--dsn") {
		args = append(args, "--url", s.web.URL)
	}
	var messages bytes.Buffer
	code := cli.Run(ctx, args, strings.NewReader(""), io.Discard, &messages)
	// Doctor finds the problems that the installation has on purpose. It also objects to a database that is not durable.
	if code != 0 && (code != term.ExitCheck || args[0] != "doctor") {
		return fmt.Errorf("exit code %d: %s", code, &messages)
	}
	return nil
}

func (s *site) query(ctx context.Context, sql string) error {
	rows, _ := s.pool.Query(ctx, sql)
	rows.Close()
	return rows.Err()
}
