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
)

// stopTimeout bounds a graceful stop unless REGENT_STOP_TIMEOUT_MS does.
const stopTimeout = 10 * time.Second

// listenFlags say where the API listens.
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
	cmd.Flags().StringVar(&f.cert, "tls-cert", "", "PEM file of a certificate: speak TLS only (default: REGENT_TLS_CERT)")
	cmd.Flags().StringVar(&f.key, "tls-key", "", "PEM file of its key (default: REGENT_TLS_KEY)")
	cmd.Flags().BoolVar(&f.insecure, "insecure", false, "listen beyond this machine although nobody has to log in")
}

// lookupFor reads the environment. Where the port of PostgreSQL is no matter, for
// --dsn names one or "dev" brings its own, PG_PORT may be anything: an orchestrator
// sets it for a service of that name.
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
	cfg.Version = build().Version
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
		if err := target.CheckDSN("REGENT_LISTEN", cfg.ListenURL); err != nil {
			return api.Config{}, err
		}
	}
	return cfg, cfg.CheckExposure()
}

// accessHelp explains who may call.
const accessHelp = `Nobody has to log in as long as it listens on this machine alone. To listen
elsewhere, ask for API keys ("regent key create") or JSON web tokens, or say
--insecure:
  REGENT_API_KEYS       true: every call needs a key or a token
  JWT_ENABLED           true: the same, with JWT_ALGORITHM (HS256) and
                        JWT_SECRET, JWT_PUBLIC_KEY or JWT_JWKS_URL
  QUEEN_TENANCY_HEADER  true: a trusted proxy names the tenant of each call in
                        x-queen-tenant; needs QUEEN_KV_TRUSTED_PROXY=true`

// spoolHelp explains the variables of the spool.
const spoolHelp = `With a spool, pushes are kept on disk and answered "buffered" while the database
is away or pushes are paused, and stored exactly once afterwards:
  FILE_BUFFER_DIR               folder of the spool, of this server alone (none: no spool)
  REGENT_FILE_BUFFER_MAX_BYTES  its size, 0 for no limit (1073741824); full is a 503
  FILE_BUFFER_FLUSH_MS          pause between looks for something to replay (100)
  FILE_BUFFER_MAX_BATCH         messages a replaying call (100)
  FILE_BUFFER_EVENTS_PER_FILE   messages after which the next file is begun (10000)
What the database refuses for good is kept in its folder "failed".`

func newServeCmd() *cobra.Command {
	var listen listenFlags
	var dsn string
	var apply bool
	cmd := &cobra.Command{
		Use:   "serve",
		Short: "Serve the HTTP API on a PostgreSQL that you name",
		Long: `Serve runs the HTTP API and the maintenance loops next to an existing PostgreSQL
15 or newer. Any number of servers may share one database.

The schema must fit this version: --migrate (or QUEEN_APPLY_SCHEMA=true) brings
it there, otherwise serve checks and stops. It listens on 127.0.0.1 unless told
otherwise. SIGINT and SIGTERM stop it: no new calls, waiting pops are answered,
running calls finish.

` + accessHelp + "\n\n" + spoolHelp,
		Example: `  regent serve --dsn postgres://app@db.example/app --migrate`,
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := listen.config(cmd)
			if err != nil {
				return err
			}
			if cfg.DatabaseURL, err = target.DatabaseURL(cmd, dsn); err != nil {
				return err
			}
			return daemon.Serve(cmd, cfg, apply)
		},
	}
	listen.addFlags(cmd)
	cmd.Flags().StringVar(&dsn, "dsn", "", "PostgreSQL connection string (default: DATABASE_URL, else PG_HOST, PG_PORT, ...)")
	cmd.Flags().BoolVar(&apply, "migrate", false, "bring the schema to this version first (default: QUEEN_APPLY_SCHEMA)")
	return cmd
}
