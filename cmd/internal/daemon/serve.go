// Package daemon runs a server of package regentserver as a process, on an existing
// database (Serve) or on a private PostgreSQL (Dev).
package daemon

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/dberr"
	"regent.local/regent/workers/s3sink"
)

// Serve runs the server until cmd's context ends. If apply is set, it migrates first.
func Serve(cmd *cobra.Command, cfg api.Config, apply bool) error {
	ctx := cmd.Context()
	log, err := newLogger(cmd.ErrOrStderr(), cfg.Ignored)
	if err != nil {
		return err
	}
	if !cmd.Flags().Changed("migrate") {
		if apply, err = target.EnvBool("QUEEN_APPLY_SCHEMA", false); err != nil {
			return err
		}
	}
	options := regentserver.Options{DSN: cfg.DatabaseURL, Migrate: apply, Logger: log}
	return ServeAPI(ctx, cfg, options, func(at Addresses) error {
		return term.WriteAll(cmd.OutOrStdout(), []byte(readyBanner(cfg, at)))
	})
}

// Addresses says where local clients reach a server.
type Addresses struct {
	API   string // a URL
	Kafka string // host and port; empty if it does not listen for Kafka clients
}

// heapBallast is the size of an allocation that is never used, but delays garbage collection. The server keeps only
// a few megabytes alive, so it would otherwise collect after every few batches and spend a third of its time on that.
const heapBallast = 24 << 20

// ServeAPI starts a server with the settings cfg and the archive of the environment. It listens, calls ready, and
// serves until ctx ends.
func ServeAPI(ctx context.Context, cfg api.Config, o regentserver.Options, ready func(Addresses) error) (err error) {
	defer runtime.KeepAlive(make([]byte, heapBallast))
	o.Configure = func(c *api.Config) { *c = cfg }
	if !cfg.ReadOnly {
		if o.Archive, err = s3sink.ConfigFromEnv(os.Getenv); err != nil {
			return err
		}
	}
	server, err := regentserver.Start(ctx, o)
	if err != nil {
		return MigrationError(err)
	}
	listener, err := listenOn(ctx, cfg)
	if err != nil {
		return errors.Join(err, server.Close())
	}
	at := Addresses{API: apiAddress(listener.Addr())}
	if cfg.TLSCert != "" {
		at.API = "https" + strings.TrimPrefix(at.API, "http")
	}
	if at.Kafka, err = serveKafka(ctx, cfg, server); err == nil {
		err = ready(at)
	}
	if err != nil {
		return errors.Join(err, listener.Close(), server.Close())
	}
	if err := server.Serve(ctx, listener); err != nil {
		// A server that started during an outage reports its checks of the database here.
		return MigrationError(fmt.Errorf("serve: %w", err))
	}
	return nil
}

func listenOn(ctx context.Context, cfg api.Config) (net.Listener, error) {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", cfg.Addr())
	if err != nil {
		return nil, term.WithCode(term.ExitUser, listenError(ctx, cfg.Addr(), err))
	}
	return listener, nil
}

// listenError adds advice to a failure to listen.
func listenError(ctx context.Context, address string, err error) error {
	if !errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("listen for the API on %s (--bind, --port): %w", address, err)
	}
	holder := ""
	if IsRegent(ctx, address) {
		holder = "; a Regent server is already running there"
	}
	return fmt.Errorf("%s is taken (address already in use): choose another port with --port or PORT, 0 takes a free one%s", address, holder)
}

// IsRegent reports whether a Regent server responds at address.
func IsRegent(ctx context.Context, address string) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+address+"/health", nil)
	if err != nil {
		return false
	}
	resp, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(req)
	if err != nil {
		return false
	}
	defer resp.Body.Close()
	var health wire.Health
	return json.NewDecoder(io.LimitReader(resp.Body, 1<<16)).Decode(&health) == nil && health.Engine != ""
}

// apiAddress returns the URL for local clients.
func apiAddress(addr net.Addr) string {
	host, port, err := net.SplitHostPort(addr.String())
	if err != nil {
		return "http://" + addr.String()
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		host = "127.0.0.1"
	}
	return "http://" + net.JoinHostPort(host, port)
}

// newLogger builds the logger from LOG_LEVEL and QUEEN_LOG_JSON and logs the ignored variables.
func newLogger(out io.Writer, ignored []api.Ignored) (*slog.Logger, error) {
	asJSON, err := target.EnvBool("QUEEN_LOG_JSON", false)
	if err != nil {
		return nil, err
	}
	name := os.Getenv("LOG_LEVEL")
	level, known := logLevel(name)
	if !known {
		ignored = append(ignored, api.Ignored{Name: "LOG_LEVEL", Value: name, Used: "info"})
	}
	options := &slog.HandlerOptions{Level: level}
	log := slog.New(slog.NewTextHandler(out, options))
	if asJSON {
		log = slog.New(slog.NewJSONHandler(out, options))
	}
	for _, v := range ignored {
		log.Warn("ignoring an invalid environment variable", "variable", v.Name, "value", v.Value, "used", v.Used)
	}
	return log, nil
}

// logLevel parses a level. Unknown names give info.
func logLevel(name string) (level slog.Level, known bool) {
	switch strings.ToLower(strings.TrimSpace(name)) {
	case "trace", "debug":
		return slog.LevelDebug, true
	case "warn", "warning":
		return slog.LevelWarn, true
	case "error":
		return slog.LevelError, true
	case "", "info":
		return slog.LevelInfo, true
	}
	return slog.LevelInfo, false
}

// MigrationError assigns an exit code to a migration or connection error and adds advice for a
// pooler's rejection.
func MigrationError(err error) error {
	if _, ok := errors.AsType[*pgconn.ParseConfigError](err); ok {
		return term.WithCode(term.ExitUser, err)
	}
	code := dberr.ExitCode(err)
	if term.IsDenied(err) {
		code = term.ExitAuth
	}
	if refusesParameters(err) {
		remedy := "through a pooler, in transaction or session mode, set REGENT_EXEC_MODE=cache_describe"
		if usersParameter.MatchString(err.Error()) {
			remedy = "the pooler does not pass on this setting of the connection string; set it with ALTER ROLE instead, or connect directly"
		}
		err = fmt.Errorf("%w: %s", err, remedy)
	}
	return term.WithCode(code, err)
}

// usersParameter matches a pooler's refusal of a setting that the server does not add, and so would send in any mode.
var usersParameter = regexp.MustCompile(`unsupported startup parameter(: options|: search_path| in options)`)

// refusesParameters reports whether a pooler has refused the settings of a new connection.
func refusesParameters(err error) bool {
	var pg *pgconn.PgError
	return errors.As(err, &pg) && strings.HasPrefix(pg.Message, "unsupported startup parameter")
}

// readyBanner lists the addresses of a running server.
func readyBanner(cfg api.Config, at Addresses) string {
	banner := "Regent is ready.\n  API   " + at.API + "\n  docs  " + at.API + "/docs\n"
	if cfg.Console != api.ConsoleOff {
		banner += "  web   " + at.API + "/console/\n"
	}
	if at.Kafka != "" {
		banner += "  Kafka " + at.Kafka + "\n"
	}
	return banner
}
