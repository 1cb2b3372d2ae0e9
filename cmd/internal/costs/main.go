// Command costs builds an installation of realistic size, and measures what every maintenance loop, console page, reading
// command and reading route costs in it. Its test checks at a small size how each of these costs grows.
//
// The installation is built only through the Go client and public SQL functions, so it holds what users' databases hold.
package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"regexp"
	"syscall"

	"github.com/spf13/cobra"

	"regent.local/regent/db/embedded"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	root := &cobra.Command{Use: "costs", Short: "Measure reading and maintenance at a realistic size", SilenceErrors: true, SilenceUsage: true}
	root.AddCommand(newBuildCmd(), newMeasureCmd())
	err := root.ExecuteContext(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "costs:", err)
		os.Exit(1)
	}
}

func newBuildCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "build DIR",
		Short: `Build an installation in a new folder, which "regent dev --data-dir" can also open`,
		Args:  cobra.ExactArgs(1),
	}
	jobs := cmd.Flags().Int("jobs", 100_000, "number of jobs; the tasks and customers grow with it")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if _, err := os.Stat(args[0]); err == nil {
			return fmt.Errorf("%s exists already", args[0])
		}
		return withDatabase(cmd.Context(), args[0], "on", func(server *embedded.Server) error {
			return build(cmd.Context(), server.DSN(), sizeFor(*jobs), slog.Default())
		})
	}
	return cmd
}

func newMeasureCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "measure DIR...",
		Short: "Upgrade installations, run the probes in each, and print their costs side by side",
		Args:  cobra.MinimumNArgs(1),
	}
	only := cmd.Flags().String("only", "", "run only the probes that match this regular expression")
	cmd.RunE = func(cmd *cobra.Command, dirs []string) (err error) {
		pattern, err := regexp.Compile(*only)
		if err != nil {
			return fmt.Errorf("--only: %w", err)
		}
		installations := make([][]cost, len(dirs))
		for i, dir := range dirs {
			if _, err := os.Stat(dir); err != nil {
				return err
			}
			err = errors.Join(err, withDatabase(cmd.Context(), dir, "off", func(server *embedded.Server) (err error) {
				installations[i], err = measure(cmd.Context(), server.DSN(), server.PID(), pattern, slog.Default())
				return err
			}))
		}
		return errors.Join(err, printTable(cmd.OutOrStdout(), installations))
	}
	return cmd
}

// withDatabase runs the PostgreSQL of a data directory while use runs.
func withDatabase(ctx context.Context, dir, autovacuum string, use func(*embedded.Server) error) error {
	server, err := embedded.Start(ctx, embedded.Options{DataDir: dir, Install: true,
		Settings: map[string]string{"shared_buffers": "512MB", "autovacuum": autovacuum}})
	if err != nil {
		return err
	}
	return errors.Join(use(server), server.Stop(context.WithoutCancel(ctx)))
}
