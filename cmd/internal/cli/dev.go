package cli

import (
	"fmt"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"regent.local/regent/cmd/internal/daemon"
)

func newDevCmd() *cobra.Command {
	var listen listenFlags
	var options daemon.DevOptions
	var temporary bool
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run the server with a private PostgreSQL",
		Long: `Dev starts a private PostgreSQL, migrates it and serves the HTTP API. Messages
are durable: fsync is on, and a confirmed push survives kill -9 of Regent or
PostgreSQL.

The data directory contains the cluster, its log, the generated password and the
file dsn with the connection string (mode 0600). Delete the directory to start
over. PostgreSQL listens on a free port of 127.0.0.1 and on a socket in that
directory. With --pg-port, its port and so the connection string are the same at
every start. When started as root, it runs as another user.

Dev looks for PostgreSQL in --pg-bin, PG_BINDIR, PATH, pg_config and the usual
package directories. If it finds none and runs as root on Debian or Ubuntu, it
installs the postgresql package with apt-get, without the default cluster.
For other users it puts a private copy in regent/postgresql in their cache
directory, with apt-get or micromamba. If neither works, it prints the install
command and exits. With --pg-bin or PG_BINDIR, it installs nothing.

--demo simulates a shop. A worker runs its tasks, some of whose jobs fail and are
retried. demo.orders has a slow group, demo.payments collects dead letters, one
message blocks a partition of demo.shipments, and demo.stock is compacted. It also
uses timers, schedules, keys and a stream query. Its data remains afterwards.

--temporary is for an application's tests. It uses a free port, a temporary
directory and no fsync, ignores the settings in the environment, and installs
nothing. When ready it prints {"dsn":...,"url":...} on one line. When standard
input is closed, it stops and deletes its data.

` + accessHelp + "\n\n" + spoolHelp,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if temporary {
				return daemon.Temporary(cmd, build().identify, options.BinDir)
			}
			cfg, err := listen.config(cmd)
			if err != nil {
				return err
			}
			if os.Getenv("REGENT_KAFKA_INITIAL_REBALANCE_DELAY_MS") == "" {
				cfg.KafkaRebalanceDelay = 0
			}
			switch port := options.DatabasePort; {
			case port < 0 || port > 65535:
				return fmt.Errorf("--pg-port must be between 0 and 65535, got %d", port)
			case port != 0 && port == cfg.Port:
				return fmt.Errorf("--pg-port %d is also the HTTP port: choose another", port)
			}
			return daemon.Dev(cmd, cfg, options)
		},
	}
	listen.addFlags(cmd)
	cmd.Flags().StringVar(&options.DataDir, "data-dir", daemon.DefaultDataDir, "directory for the database and its files")
	cmd.Flags().StringVar(&options.BinDir, "pg-bin", "", "directory that contains postgres and initdb (default: PG_BINDIR, else detected)")
	cmd.Flags().IntVar(&options.DatabasePort, "pg-port", 0, "PostgreSQL's port on 127.0.0.1 (default: a free one at each start)")
	cmd.Flags().BoolVar(&options.Demo, "demo", false, "run a sample workload to explore in the console")
	cmd.Flags().BoolVar(&temporary, "temporary", false, "run a disposable server for tests until standard input is closed")
	excludeOtherFlags(cmd, "temporary", "pg-bin")
	return cmd
}

// excludeOtherFlags makes it an error to combine a flag with any but the allowed ones.
func excludeOtherFlags(cmd *cobra.Command, name string, allowed ...string) {
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Name != name && !slices.Contains(allowed, f.Name) {
			cmd.MarkFlagsMutuallyExclusive(name, f.Name)
		}
	})
}
