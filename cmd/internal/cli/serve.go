package cli

import (
	"cmp"
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/cmd/internal/daemon"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/db/connect"
)

// stopTimeout is the default limit for a graceful shutdown.
const stopTimeout = 10 * time.Second

// listenFlags configure the HTTP listener.
type listenFlags struct {
	port     int
	bind     string
	cert     string
	key      string
	insecure bool
}

func (f *listenFlags) addFlags(cmd *cobra.Command) {
	cmd.Flags().IntVar(&f.port, "port", 0, "HTTP port; 0 takes a free one (default: PORT, else 6632)")
	cmd.Flags().StringVar(&f.bind, "bind", "", "address to listen on (default: QUEEN_BIND_ADDR, else 127.0.0.1)")
	cmd.Flags().StringVar(&f.cert, "tls-cert", "", "PEM certificate file; enables TLS (default: REGENT_TLS_CERT)")
	cmd.Flags().StringVar(&f.key, "tls-key", "", "PEM private key file (default: REGENT_TLS_KEY)")
	cmd.Flags().BoolVar(&f.insecure, "insecure", false, "allow a non-loopback address without authentication")
}

// lookupFor returns an environment lookup that hides PG_PORT when it is unused (with --dsn, or in dev).
func lookupFor(cmd *cobra.Command) func(name string) (string, bool) {
	dsn := cmd.Flags().Lookup("dsn")
	return func(name string) (string, bool) {
		if name == "PG_PORT" && (dsn == nil || dsn.Changed) {
			return "", false
		}
		return os.LookupEnv(name)
	}
}

// config is the server's configuration: environment, then flags.
func (f *listenFlags) config(cmd *cobra.Command) (api.Config, error) {
	cfg, err := api.ConfigFromEnv(lookupFor(cmd))
	if err != nil {
		return api.Config{}, err
	}
	if _, set := os.LookupEnv("REGENT_STOP_TIMEOUT_MS"); !set {
		cfg.StopTimeout = stopTimeout
	}
	build().identify(&cfg)
	if cmd.Flags().Changed("port") {
		if f.port < 0 || f.port > 65535 {
			return api.Config{}, fmt.Errorf("--port must be between 0 and 65535, got %d", f.port)
		}
		cfg.Port = f.port
	}
	if cmd.Flags().Changed("bind") {
		cfg.BindAddr = f.bind
	}
	cfg.TLSCert, cfg.TLSKey = cmp.Or(f.cert, cfg.TLSCert), cmp.Or(f.key, cfg.TLSKey)
	cfg.AllowWithoutAuth = f.insecure
	if cfg.ListenURL != "" {
		if err := connect.CheckDSN("REGENT_LISTEN", cfg.ListenURL); err != nil {
			return api.Config{}, err
		}
	}
	return cfg, cfg.CheckExposure()
}

// accessHelp documents authentication.
const accessHelp = `Authentication is optional on a loopback address. Any other address requires API
keys ("regent key create"), JSON Web Tokens or --insecure:

  REGENT_API_KEYS       true: every request needs a key or a token
  JWT_ENABLED           true: the same, with JWT_ALGORITHM (HS256) and
                        JWT_SECRET, JWT_PUBLIC_KEY, or JWT_JWKS_URL with
                        JWT_AUDIENCE
  QUEEN_TENANCY_HEADER  true: a trusted proxy sends the tenant in
                        x-queen-tenant; needs QUEEN_KV_TRUSTED_PROXY=true`

// spoolHelp explains the variables of the spool.
const spoolHelp = `With a spool, pushes are written to disk and return "buffered" while the
database is unavailable or pushes are paused. They are stored exactly once
afterwards:

  FILE_BUFFER_DIR               spool directory, one per server (unset: no spool)
  REGENT_FILE_BUFFER_MAX_BYTES  size limit, 0 for none (1073741824); 503 when full
  FILE_BUFFER_FLUSH_MS          interval between checks of the spool (100)
  FILE_BUFFER_MAX_BATCH         spooled messages stored in one call (100)
  FILE_BUFFER_EVENTS_PER_FILE   messages per spool file (10000)

Each spool keeps only its own order. A job of order_by or one_run_per is therefore
never spooled, and another message with a partition or a key only by a server that
is alone. REGENT_FILE_BUFFER_SKIP_ORDERED=false spools the latter on any server,
and true on none.

Messages that the database permanently rejects move to the subdirectory
"failed".`

func newServeCmd() *cobra.Command {
	var listen listenFlags
	var dsn string
	var apply, readOnly, child bool
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Run the server on an existing PostgreSQL",
		Long: `Serve runs the HTTP API and the maintenance workers on PostgreSQL 15 or newer.
Any number of servers can share a database.

It exits if the schema is out of date, unless --migrate or
QUEEN_APPLY_SCHEMA=true is set. It runs on a newer schema unless that declares
it too old. It listens on 127.0.0.1 by default. On SIGINT or SIGTERM it stops
accepting requests, ends waiting pops and finishes running requests.

With several hosts in the connection string, it follows the primary through a
failover. With --read-only it prefers a standby, rejects writes and pops, and
runs no workers.

` + accessHelp + "\n\n" + spoolHelp,
		Example: `  regent serve --dsn postgres://app@db.example/app --migrate`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if child {
				return daemon.Child(cmd, build().identify)
			}
			cfg, err := listen.config(cmd)
			if err != nil {
				return err
			}
			if cfg.DatabaseURL, err = target.DatabaseURL(cmd, dsn); err != nil {
				return err
			}
			if cmd.Flags().Changed("read-only") {
				cfg.ReadOnly = readOnly
			}
			return daemon.Serve(cmd, cfg, apply)
		},
	}
	listen.addFlags(cmd)
	cmd.Flags().StringVar(&dsn, "dsn", "", "PostgreSQL connection string (default: DATABASE_URL, else PG_HOST, PG_PORT, ...)")
	cmd.Flags().BoolVar(&apply, "migrate", false, "upgrade the schema before starting (default: QUEEN_APPLY_SCHEMA)")
	cmd.Flags().BoolVar(&readOnly, "read-only", false, "serve only reads, usually from a standby (default: REGENT_READ_ONLY)")
	cmd.Flags().BoolVar(&child, "child", false, "used by the Python and TypeScript clients to start their own server")
	excludeOtherFlags(cmd, "child")
	return cmd
}
