package cli

import (
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/daemon"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/input"
	"regent.local/regent/db/migrate"
)

func newMigrateCmd() *cobra.Command {
	cmd := parentCmd("migrate", "Create or upgrade the schema in a database",
		newMigrateUpCmd(), newMigrateStatusCmd(), newMigratePrintCmd())
	var dsn string
	var roles bool
	cmd.Long = `Migrate creates or upgrades the schema in a database.

--roles creates the roles queen_reader, queen_writer, queen_admin and
queen_server if they are missing, and grants them their functions. Grant them to
your login roles: GRANT queen_server TO app. It requires a superuser, or the
schema owner with CREATEROLE, and is safe to repeat.`
	cmd.Example = `  regent migrate up --if-needed
  regent migrate --roles`
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if !roles {
			return cmd.Help()
		}
		url, err := target.ResolveDatabase(cmd, dsn)
		if err != nil {
			return err
		}
		return daemon.MigrationError(migrate.Roles(cmd.Context(), url, slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), nil))))
	}
	cmd.Flags().BoolVar(&roles, "roles", false, "create the database roles and their grants")
	dsnFlag(cmd, &dsn)
	return cmd
}

// dsnFlag adds --dsn and --context to a command that needs a database connection.
func dsnFlag(cmd *cobra.Command, dsn *string) {
	cmd.Flags().StringVar(dsn, "dsn", "", "PostgreSQL connection string (default: DATABASE_URL, else PG_HOST, PG_PORT, ..., else the context)")
	target.ContextFlag(cmd)
	cmd.MarkFlagsMutuallyExclusive("dsn", "context")
}

func newMigrateUpCmd() *cobra.Command {
	var dsn string
	var ifNeeded bool
	cmd := &cobra.Command{
		Use:   "up",
		Short: "Upgrade the tables and functions to this version",
		Long: `Up upgrades the tables and functions of a database to this version.

Concurrent runs are safe: one migrates and the others wait for up to five
minutes. It does not change a database that a newer version has migrated, or one
that uses the regent extension (run ALTER EXTENSION regent UPDATE there). The
role needs only CREATE on the database, the first time. Do not connect through a
transaction pooler.

Servers of the previous version keep working, even if it is interrupted, and
running it again finishes the upgrade. Before an upgrade from an older version,
stop all servers and applications.

Without --if-needed, it exits with code 4 if there is nothing to do.`,
		Example: `  regent migrate up --if-needed`,
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return migrateUp(cmd, dsn, ifNeeded) },
	}
	cmd.Flags().BoolVar(&ifNeeded, "if-needed", false, "exit with code 0 if there is nothing to do, for deployment scripts")
	dsnFlag(cmd, &dsn)
	return cmd
}

func migrateUp(cmd *cobra.Command, flag string, ifNeeded bool) error {
	dsn, err := target.ResolveDatabase(cmd, flag)
	if err != nil {
		return err
	}
	before, err := migrate.Report(cmd.Context(), dsn)
	if err != nil {
		return daemon.MigrationError(err)
	}
	log := slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), nil))
	if err := migrate.Up(cmd.Context(), dsn, log); err != nil {
		return daemon.MigrationError(err)
	}
	switch {
	case ifNeeded:
	case before.Compatible:
		return term.NothingToDo("nothing to do: this version can use the newer schema")
	case before.State == "current" && !before.Leftovers:
		return term.NothingToDo("nothing to do: the schema is current")
	}
	return nil
}

func newMigrateStatusCmd() *cobra.Command {
	var dsn string
	var format term.Format
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Compare the database with this version; changes nothing",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			url, err := target.ResolveDatabase(cmd, dsn)
			if err != nil {
				return err
			}
			st, err := migrate.Report(cmd.Context(), url)
			if err != nil {
				return daemon.MigrationError(err)
			}
			return format.Print(cmd, st, func() term.Table { return statusTable(st) })
		},
	}
	dsnFlag(cmd, &dsn)
	format.AddFlag(cmd)
	return cmd
}

func statusTable(st migrate.Status) term.Table {
	t := term.Table{Rows: [][]string{{"schema", st.State}}}
	if st.Compatible {
		t.Rows[0][1] += ", and usable by this version"
	}
	if st.Extension {
		t.Rows = append(t.Rows, []string{"owner", "extension regent, upgraded by ALTER EXTENSION regent UPDATE"})
	}
	for _, m := range st.Applied {
		t.Rows = append(t.Rows, []string{"migration " + strconv.FormatInt(m.Version, 10), "applied " + m.AppliedAt.Format("2006-01-02 15:04:05")})
	}
	for _, v := range st.Pending {
		t.Rows = append(t.Rows, []string{"migration " + strconv.FormatInt(v, 10), "pending"})
	}
	return term.Table{Rows: append(t.Rows, []string{"functions", functionsState(st)})}
}

func functionsState(st migrate.Status) string {
	switch {
	case st.Release == 0:
		return "absent"
	case st.FunctionsEdited:
		return fmt.Sprintf("release %d, edited by hand", st.Release)
	case st.FunctionsCurrent && st.Leftovers:
		return fmt.Sprintf("release %d, current; regent migrate up has yet to drop obsolete ones", st.Release)
	case st.FunctionsCurrent:
		return fmt.Sprintf("release %d, current", st.Release)
	}
	return fmt.Sprintf("release %d, differs from this binary (release %d)", st.Release, st.BinaryRelease)
}

func newMigratePrintCmd() *cobra.Command {
	var plain bool
	var from releaseFlag
	cmd := &cobra.Command{
		Use:   "print",
		Short: "Print the schema as SQL, for psql or a migration tool",
		Long: `Print writes the whole schema as one SQL file, for a database that regent cannot
reach. The header lists the requirements. Run it on a database that does not
have Regent yet:

    regent migrate print > regent.sql
    psql --single-transaction -v ON_ERROR_STOP=1 -f regent.sql

--plain writes a single statement that any driver or migration tool can run. It
installs the schema or upgrades any earlier release, and does nothing if the
database has this release or a later one.`,
		Example: `  regent migrate print --plain > migrations/0002_regent.sql
  regent migrate print --from 0.7.0 > migrations/0017_upgrade_regent.sql`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if plain || cmd.Flags().Changed("from") {
				return migrate.PrintPlain(cmd.OutOrStdout(), int(from))
			}
			return migrate.Print(cmd.OutOrStdout())
		},
	}
	cmd.Flags().BoolVar(&plain, "plain", false, "write one statement without psql commands, for any driver")
	cmd.Flags().Var(&from, "from", "leave out the table changes of this release, such as 0.7.0 or 7; implies --plain")
	return cmd
}

// releaseFlag is the number of a release, which can also be given as its version.
type releaseFlag int

var versionPattern = regexp.MustCompile(`^v?0\.([1-9]\d*)(\.0)?$`)

func (f *releaseFlag) Type() string   { return "release" }
func (f *releaseFlag) String() string { return strconv.Itoa(int(*f)) }

func (f *releaseFlag) Set(text string) error {
	number, err := input.Int(versionPattern.ReplaceAllString(strings.TrimSpace(text), "$1"))
	if err != nil {
		return errors.New("want a version such as 0.7.0, or the number of a release such as 7")
	}
	*f = releaseFlag(number)
	return nil
}
