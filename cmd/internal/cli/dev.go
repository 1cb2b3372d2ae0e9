package cli

import (
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/daemon"
)

func newDevCmd() *cobra.Command {
	var listen listenFlags
	var dataDir, binDir string
	cmd := &cobra.Command{
		Use:   "dev",
		Short: "Run everything here: a private PostgreSQL, the schema and the HTTP API",
		Long: `Dev starts a private PostgreSQL, brings its schema to this version and serves the
HTTP API. Messages are durable: fsync is on, and neither kill -9 of Regent nor of
PostgreSQL loses one that was acknowledged.

Everything it keeps lies in the data folder: the database cluster, its log, the
generated password, and the file dsn with the connection string (mode 0600).
Delete the folder to start anew. PostgreSQL listens on a free port of 127.0.0.1
and on a socket in that folder; as root it runs under another user.

It uses the PostgreSQL programs of --pg-bin, PG_BINDIR, PATH, pg_config or the
usual folders of packages. When there are none and it is root on Debian or
Ubuntu, it installs the package postgresql with apt-get, without Debian's default
cluster, and says so; otherwise it prints the command to run and stops.

` + accessHelp + "\n\n" + spoolHelp,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := listen.config(cmd)
			if err != nil {
				return err
			}
			return daemon.Dev(cmd, cfg, dataDir, binDir)
		},
	}
	listen.addFlags(cmd)
	cmd.Flags().StringVar(&dataDir, "data-dir", daemon.DefaultDataDir, "folder for the database and all that belongs to it")
	cmd.Flags().StringVar(&binDir, "pg-bin", "", "folder of the programs postgres and initdb (default: PG_BINDIR, else where they are found)")
	return cmd
}
