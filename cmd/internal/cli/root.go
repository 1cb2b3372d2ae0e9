// Package cli defines the Cobra commands of regent, one file per noun.
//
// Commands write only data to standard output, delete nothing without --yes and
// contain no SQL. Rules about messages belong to the stored functions and the API.
package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/bench"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

// Run executes one command line and returns its exit code. The first SIGINT or
// SIGTERM asks the command to stop, the second ends the process.
func Run(ctx context.Context, args []string, in io.Reader, out, errOut io.Writer) int {
	ctx, stop := signal.NotifyContext(ctx, syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	context.AfterFunc(ctx, stop)
	return execute(ctx, newRootCmd(), args, in, out, errOut)
}

// withoutProgress lists the commands that wait on purpose, or have a display of their own.
var withoutProgress = []string{"regent bench", "regent dev", "regent pop", "regent push", "regent serve", "regent tail", "regent top"}

func execute(ctx context.Context, root *cobra.Command, args []string, in io.Reader, out, errOut io.Writer) int {
	stopProgress := func() {}
	// Subcommands must not set this hook: Cobra runs only the innermost one.
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error {
		if !slices.Contains(withoutProgress, cmd.CommandPath()) {
			stopProgress = term.ShowProgress(cmd)
		}
		return cmp.Or(target.RejectEmptyAddress(cmd), checkEmptyFlags(cmd), checkRepeatedFlags(cmd, args))
	}
	root.SetArgs(args)
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errOut)
	cmd, err := root.ExecuteContextC(ctx)
	stopProgress()
	if err != nil {
		if text := client.ErrorLine(err, cmd.Annotations[target.SourceAnnotation]); text != "" {
			fmt.Fprintln(errOut, "regent: "+text)
		}
	}
	return term.ExitCode(err)
}

func newRootCmd() *cobra.Command {
	root := &cobra.Command{
		Use:   "regent",
		Short: "Background jobs and a message log inside PostgreSQL",
		Long: `Regent is a job queue and a message log inside PostgreSQL. Applications use it
through client libraries, SQL, HTTP or Kafka's protocol.

Start it with "regent dev" (runs a private PostgreSQL) or "regent serve" (uses
an existing database).

Exit codes: 0 success, 1 user error, 2 server or network error, 3 not
authorized, 4 nothing to do, 5 check failed.`,
		SilenceErrors: true,
		SilenceUsage:  true,
		Args:          unknownCommand,
		RunE:          func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
		Version:       strings.TrimPrefix(build().String(), "regent "),
	}
	root.SetFlagErrorFunc(flagError)
	root.AddCommand(
		newDevCmd(), newServeCmd(), newMigrateCmd(),
		newPushCmd(), newPopCmd(), newAckCmd(), newTailCmd(), newQueueCmd(), newGroupCmd(), newMessageCmd(), newJobCmd(), newTaskCmd(), newWorkerCmd(), newDLQCmd(), newKVCmd(), newTimerCmd(), newScheduleCmd(), newStreamCmd(), newKeyCmd(), newContextCmd(),
		newTopCmd(), newDoctorCmd(), newVerifyCmd(), newSinkCmd(),
		bench.NewCommand(), newOpenAPICmd(), newVersionCmd(),
	)
	useSharedParsers(root)
	completeNames(root)
	explainArguments(root)
	rejectUnknownTopics(root)
	return root
}

// rejectUnknownTopics makes "regent help" fail for an unknown command.
func rejectUnknownTopics(root *cobra.Command) {
	root.InitDefaultHelpCmd()
	for _, help := range root.Commands() {
		if help.Name() != "help" {
			continue
		}
		show := help.Run
		help.Run, help.RunE = nil, func(cmd *cobra.Command, args []string) error {
			if found, rest, err := root.Find(args); err != nil || len(rest) > 0 {
				return unknownCommand(found, rest)
			}
			show(cmd, args)
			return nil
		}
	}
}

// explainArguments makes all commands print their usage for a wrong argument count and reject
// empty arguments.
func explainArguments(cmd *cobra.Command) {
	for _, child := range cmd.Commands() {
		explainArguments(child)
	}
	check := cmd.Args
	if cmd.HasSubCommands() || check == nil {
		return
	}
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		if check(cmd, args) == nil {
			return rejectEmptyArgument(cmd, args)
		}
		given := map[int]string{0: "no argument is", 1: "one argument is"}[len(args)]
		if given == "" {
			given = term.Count(int64(len(args)), "argument") + " are"
		}
		return fmt.Errorf("%s given, but the usage is: %s (see %q)", given, cmd.UseLine(), cmd.CommandPath()+" --help")
	}
}

// rejectEmptyArgument rejects an empty argument, typically an unset shell variable. Some commands
// would read it as "all".
func rejectEmptyArgument(cmd *cobra.Command, args []string) error {
	names := strings.Fields(strings.Replace(cmd.Use, " | REFERENCE", "", 1))[1:]
	if len(names) > 1 && names[0] == "[ID]" && cmd.Flags().Changed("id") { // the flag takes the place of that argument
		names = names[1:]
	}
	for i, arg := range args {
		if arg != "" || len(names) == 0 {
			continue
		}
		// The last name may stand for several arguments.
		name, optional := strings.CutPrefix(strings.TrimSuffix(names[min(i, len(names)-1)], "..."), "[")
		if optional {
			return fmt.Errorf("%s is empty; give a value or omit it", strings.TrimSuffix(name, "]"))
		}
		return fmt.Errorf("%s is empty", name)
	}
	return nil
}

// unknownCommand rejects what cobra would otherwise take as an argument.
func unknownCommand(cmd *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return fmt.Errorf("unknown command %q for %q (see %q)", args[0], cmd.CommandPath(), cmd.CommandPath()+" --help")
}

// parentCmd is a command that only groups others.
func parentCmd(use, short string, children ...*cobra.Command) *cobra.Command {
	cmd := &cobra.Command{
		Use:   use,
		Short: short,
		Args:  unknownCommand,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(children...)
	return cmd
}
