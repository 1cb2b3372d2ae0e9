package cli

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"regexp"
	"strconv"
	"strings"
	"time"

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
		Long: `Status compares the database with this version, and changes nothing.

It ends with the pending migrations and with what stands in their way. A blocker
would stop the upgrade now, such as a missing privilege, a server that is too
old, or a view of yours on a function that the upgrade removes. A risk might
delay or stop it, such as a long transaction. Connect as you will for the
upgrade. The JSON also lists every applied migration.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			url, err := target.ResolveDatabase(cmd, dsn)
			if err != nil {
				return err
			}
			st, err := migrate.Preview(cmd.Context(), url)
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
	t.Rows = append(t.Rows, []string{"functions", functionsState(st)})
	if len(st.Applied) > 0 {
		last := st.Applied[len(st.Applied)-1]
		t.Rows = append(t.Rows, []string{"last migration", fmt.Sprintf("%d, applied %s", last.Version, last.AppliedAt.Format(time.DateTime))})
	}
	t.Rows = append(t.Rows, []string{"pending migrations", versionRanges(st.Pending)})
	if st.State == "behind" && len(st.Blockers) == 0 {
		t.Rows = append(t.Rows, []string{"blockers", "none found"})
	}
	for _, blocker := range st.Blockers {
		t.Rows = append(t.Rows, []string{"blocker", blocker})
	}
	for _, risk := range st.Risks {
		t.Rows = append(t.Rows, []string{"risk", risk})
	}
	return t
}

// versionRanges writes ascending versions as in "3, 7 to 12".
func versionRanges(versions []int64) string {
	var ranges []string
	for len(versions) > 0 {
		n := 1
		for n < len(versions) && versions[n] == versions[n-1]+1 {
			n++
		}
		text := strconv.FormatInt(versions[0], 10)
		if n > 1 {
			text += " to " + strconv.FormatInt(versions[n-1], 10)
		}
		ranges, versions = append(ranges, text), versions[n:]
	}
	return cmp.Or(strings.Join(ranges, ", "), "none")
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
