package cli

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// Of a repeated flag, only the last value counts. That is an error unless the command or the flag is listed here, because
// a value that is dropped lets a command show, store or delete something other than was asked.
var (
	harmlessCommands = []string{"bench", "dev", "serve"}
	// Scripts override these after giving them a default.
	overridableFlags = []string{"context", "dsn", "output", "rate", "reason", "retry-for", "token", "url"}
)

// checkRepeatedFlags refuses, or warns of, each flag that has several values in a command line and keeps only one.
func checkRepeatedFlags(cmd *cobra.Command, line []string) error {
	if cmd.DisableFlagParsing {
		return nil
	}
	flags, earlier := pflag.NewFlagSet("", pflag.ContinueOnError), map[string]string{}
	flags.AddFlagSet(cmd.Flags())
	var repeated []*pflag.Flag
	_ = flags.ParseAll(line, func(f *pflag.Flag, value string) error { // Cobra has parsed the same line
		if last, given := earlier[f.Name]; given && last != value && !collectsValues(f) {
			repeated = append(repeated, f)
		}
		earlier[f.Name] = value
		return nil
	})
	for _, f := range repeated {
		if !slices.Contains(harmlessCommands, cmd.Name()) && !slices.Contains(overridableFlags, f.Name) && f.Value.Type() != "bool" {
			return fmt.Errorf("--%s is given more than once, but takes one value; nothing was changed", f.Name)
		}
		fmt.Fprintf(cmd.ErrOrStderr(), "regent: warning: --%s is given more than once, and only the last counts\n", f.Name)
	}
	return nil
}

func collectsValues(f *pflag.Flag) bool {
	switch f.Value.(type) {
	case pflag.SliceValue, headerFlag:
		return true
	}
	return false
}
