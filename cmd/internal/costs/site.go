package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"net/url"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/workers"
)

// site is an installation with a server in this process. The server runs no maintenance by itself, so that all work in the
// database belongs to the probe that is being measured.
type site struct {
	dsn      string
	pool     *pgxpool.Pool
	server   *api.Server
	web      *httptest.Server
	client   *regent.Client
	loops    map[string]*workers.Loop
	subjects *strings.Replacer
	reported time.Time // the last call of reportWorker
}

func openSite(ctx context.Context, dsn string) (_ *site, err error) {
	cfg := api.DefaultConfig()
	cfg.DatabaseURL, cfg.PoolSize, cfg.StatementTimeout = dsn, 4, 10*time.Minute
	cfg.AcquireTimeout = cfg.StatementTimeout
	s := &site{dsn: dsn}
	if s.pool, err = api.OpenPool(ctx, cfg); err != nil {
		return nil, err
	}
	if s.server, err = api.New(cfg, s.pool, warnings()); err != nil {
		s.pool.Close()
		return nil, err
	}
	s.server.Start(context.WithoutCancel(ctx))
	s.web, s.loops = httptest.NewServer(s.server.Handler()), newLoops(s.pool, s.server, cfg)
	if s.client, err = regent.New(s.web.URL, regent.WithHTTPClient(s.web.Client())); err == nil {
		s.subjects, err = s.findSubjects(ctx)
	}
	if err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

func (s *site) close() error {
	defer s.pool.Close()
	defer s.web.Close()
	return s.server.Stop(context.Background())
}

// commandName is the application name of the connections that commands open themselves.
const commandName = "costs-command"

// findSubjects returns the values of the names in braces in probes.txt.
func (s *site) findSubjects(ctx context.Context) (*strings.Replacer, error) {
	newest := func(filter, member string) string {
		return fmt.Sprintf(`SELECT queen.list_newest_jobs_v1('%s', 1) #>> '{jobs,0,%s}'`, filter, member)
	}
	const order = `{"queue": "orders", "partition": "customer-7"}`
	pairs := []string{"{dsn}", s.dsn + "&application_name=" + commandName, "{customerMatch}", url.QueryEscape(`"customer": 77`)}
	for name, query := range map[string]string{
		"{job}":           newest(`{"task": "send_email"}`, "reference"),
		"{jobId}":         newest(`{"task": "send_email"}`, "transactionId"),
		"{document}":      newest(`{"task": "render_document", "state": "completed"}`, "reference"),
		"{scheduledJob}":  newest(`{"task": "send_reminder"}`, "reference"),
		"{parent}":        `SELECT j.reference FROM queen.get_job_v2(queen.reference_v1('poll_status', 'Default', 'parent')) j`,
		"{deadLetter}":    newest(`{"task": "import_row"}`, "deadLetterId"),
		"{partitionId}":   newest(order, "partitionId"),
		"{transactionId}": newest(order, "transactionId"),
		"{timer}":         `SELECT min(timer_key) FROM queen.log_timers WHERE queue = 'send_reminder'`,
	} {
		var value string
		if err := s.pool.QueryRow(ctx, query).Scan(&value); err != nil {
			return nil, fmt.Errorf("find %s: %w", name, err)
		}
		pairs = append(pairs, name, url.PathEscape(value))
	}
	return strings.NewReplacer(pairs...), nil
}
