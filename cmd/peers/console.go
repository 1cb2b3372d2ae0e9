package main

import (
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

// consolePages use the names of testdata/scale/fill.sql. A search that finds nothing is the slowest kind.
var consolePages = strings.Fields(`./ queues queues?sort=name groups messages dead-letters system search?q=missing
	queue?queue=q1 partitions?queue=q1 partitions?queue=q1&sort=lag options?queue=q1 retention?queue=q1
	group?queue=q1&group=g group?queue=q1&group=g&sort=age messages?queue=q1 messages?queue=q1&text=missing
	dead-letters?queue=q1`)

var (
	deferredPanel = regexp.MustCompile(`hx-get="([^"]+)"[^>]*hx-trigger="load`)
	panelError    = regexp.MustCompile(`<span data-error>([^<]+)`)
)

// consoleTarget is a server whose group lags in every partition. One call loads every page.
type consoleTarget struct {
	sqlTarget
	queues, partitionsPerQueue int
	script                     string
	pages                      []pageLoads
}

type pageLoads struct {
	path         string
	milliseconds []float64
	bytes        int
}

func newConsoleCmd() *cobra.Command {
	c := &consoleTarget{}
	m := newMeasurement("console", "Measure the time and size of every console page, including its deferred panels", c.fill,
		map[string]benchkit.Kind{"pages": benchkit.Probe})
	m.setDefault("producers", "1")
	m.addTreeFlag(&c.tree)
	m.Flags().StringVar(&c.script, "fixture", "testdata/scale/fill.sql", "SQL that creates the data, relative to --tree")
	m.Flags().IntVar(&c.queues, "queues", 1, "number of queues")
	m.Flags().IntVar(&c.partitionsPerQueue, "partitions", 1, "partitions of each queue")
	m.complete = func(o *benchkit.Options) error {
		if o.Unit, o.Size = "page", c.queues*c.partitionsPerQueue; c.queues < 1 || o.Size < 20 || o.Producers != 1 {
			return errors.New("--queues times --partitions must be at least 20, and --producers must be 1")
		}
		return nil
	}
	m.amend = func(result *benchkit.Result) {
		result.P50ms, result.P99ms = 0, 0
		for _, page := range c.pages {
			fmt.Fprintf(m.ErrOrStderr(), "%6.0f ms %4d KB  %s\n", median(page.milliseconds), page.bytes/1000, page.path)
			result.P50ms = max(result.P50ms, median(page.milliseconds))
			result.P99ms = max(result.P99ms, slices.Max(page.milliseconds))
			result.PageBytes = max(result.PageBytes, page.bytes)
		}
	}
	return m.Command
}

func (c *consoleTarget) fill(ctx context.Context, dsn string, o benchkit.Options) (_ benchkit.Target, err error) {
	script, err := os.ReadFile(filepath.Join(c.tree, c.script))
	if err != nil {
		return nil, err
	}
	if err := migrate(ctx, c.tree, dsn); err != nil {
		return nil, err
	}
	if _, err := c.start(ctx, dsn, o); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.Close()
		}
	}()
	w, err := c.connect(ctx)
	if err != nil {
		return nil, err
	}
	defer w.Close()
	_, err = w.conn.Exec(ctx, fmt.Sprintf("%s SELECT pg_temp.fill(%d, %d), queen.log_refresh_all_stats_v1(true)",
		script, c.queues, c.partitionsPerQueue))
	if err != nil {
		return nil, err
	}
	var letter, partition string
	err = w.conn.QueryRow(ctx, `SELECT id, partition_id FROM queen.log_dlq LIMIT 1`).Scan(&letter, &partition)
	for _, path := range slices.Concat(consolePages, []string{"dead-letter?id=" + letter, "message?offset=0&partitionId=" + partition}) {
		c.pages = append(c.pages, pageLoads{path: path})
	}
	return c, err
}

func (c *consoleTarget) Consumer(context.Context, int) (benchkit.Consumer, error) { return c, nil }

func (c *consoleTarget) Take(ctx context.Context, _ int, _ func([]string)) (int, error) {
	for i := range c.pages {
		page, start := &c.pages[i], time.Now()
		size, err := c.loadPage(ctx, page.path)
		if err != nil {
			return 0, err
		}
		page.milliseconds, page.bytes = append(page.milliseconds, time.Since(start).Seconds()*1e3), max(page.bytes, size)
	}
	return len(c.pages), nil
}

// loadPage requests a page and then its deferred panels concurrently, as a browser does. It returns their
// uncompressed size.
func (c *consoleTarget) loadPage(ctx context.Context, path string) (int, error) {
	page, err := c.get(ctx, path)
	panels := deferredPanel.FindAllStringSubmatch(page, -1)
	bodies, errs := make([]string, len(panels)), make([]error, len(panels))
	var requests sync.WaitGroup
	for i, panel := range panels {
		requests.Go(func() { bodies[i], errs[i] = c.get(ctx, html.UnescapeString(panel[1])) })
	}
	requests.Wait()
	return len(page) + len(strings.Join(bodies, "")), errors.Join(err, errors.Join(errs...))
}

func (c *consoleTarget) get(ctx context.Context, path string) (string, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.url+"/console/"+strings.TrimPrefix(path, "./"), nil)
	if err != nil {
		return "", err
	}
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		return "", err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	if failure := panelError.Find(body); failure != nil || res.StatusCode != http.StatusOK {
		return "", fmt.Errorf("GET %s: %s %s", req.URL, res.Status, failure)
	}
	return string(body), err
}
