package cli

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"regent.local/regent/db/input"
)

// parsedFlag converts what the user typed to the spelling that the wrapped flag expects.
type parsedFlag[T any] struct {
	pflag.Value
	parse func(string) (T, error)
}

func (f parsedFlag[T]) Set(text string) error {
	value, err := f.parse(text)
	if err != nil {
		return err
	}
	return f.Value.Set(fmt.Sprint(value))
}

// enumFlag adds a flag that accepts and completes the given values.
func enumFlag(cmd *cobra.Command, into *string, name, initial, usage string, values ...string) {
	cmd.Flags().StringVar(into, name, initial, usage+": "+strings.Join(values, ", "))
	flag := cmd.Flags().Lookup(name)
	flag.Value = parsedFlag[string]{flag.Value, func(text string) (string, error) {
		if text == initial {
			return text, nil
		}
		return input.Enum(text, values...)
	}}
	_ = cmd.RegisterFlagCompletionFunc(name, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
}

// useSharedParsers makes all integer and boolean flags follow package input. pflag reads 010 as 8.
func useSharedParsers(cmd *cobra.Command) {
	for _, child := range cmd.Commands() {
		useSharedParsers(child)
	}
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		switch _, isOption := f.Value.(optionValue); {
		case isOption: // uses them already, and also accepts null
		case f.Value.Type() == "int":
			f.Value = parsedFlag[int64]{f.Value, input.Int}
		case f.Value.Type() == "bool":
			f.Value = parsedFlag[bool]{f.Value, input.Bool}
		}
	})
}

// A flag with an empty value typically comes from an unset shell variable, and is an error unless it is listed here.
var (
	// emptyIsMeant are flags for which it is a value like any other. An empty --bind is every address, which needs
	// authentication or --insecure.
	emptyIsMeant = []string{"prefix", "after", "bind"}
	// emptyIsHarmless are flags that do not decide what a command changes.
	emptyIsHarmless = []string{"token", "reason", "pg-bin"}
)

// checkEmptyFlags fails for an empty flag, or warns if it is harmless.
func checkEmptyFlags(cmd *cobra.Command) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		switch _, isOption := f.Value.(optionValue); {
		case f.Value.Type() != "string" || f.Value.String() != "" || slices.Contains(emptyIsMeant, f.Name):
		case isOption, cmd.CommandPath() == "regent context set": // it removes the setting
		case slices.Contains(emptyIsHarmless, f.Name):
			fmt.Fprintf(cmd.ErrOrStderr(), "regent: warning: --%s is empty and is ignored\n", f.Name)
		default:
			err = cmp.Or(err, fmt.Errorf("--%s is empty; give a value or omit it", f.Name))
		}
	})
	return err
}

// flagError suggests the nearest name for an unknown flag and points to the help.
func flagError(cmd *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if ok && strings.IndexAny(unknown.GetSpecifiedShortnames(), "0123456789") == 0 {
		err = fmt.Errorf(`-%s is read as a flag; to give a negative number, write the flags, then " -- ", and then the arguments`,
			unknown.GetSpecifiedShortnames())
	} else if ok && unknown.GetSpecifiedShortnames() == "" {
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, "--"+f.Name) })
		if near := input.Near(unknown.GetSpecifiedName(), names...); len(near) > 0 {
			err = fmt.Errorf("%w; did you mean %s?", err, strings.Join(near, " or "))
		}
	}
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		cause := invalid.Unwrap()
		if _, ok := errors.AsType[*strconv.NumError](cause); ok {
			cause = fmt.Errorf("%q is not a number", invalid.GetValue())
		}
		err = fmt.Errorf("--%s: %w", invalid.GetFlag().Name, cause)
	}
	return fmt.Errorf("%w (see %q)", err, cmd.CommandPath()+" --help")
}

// positionOf parses the value of a time flag.
func positionOf(flag, text string, now time.Time) (input.Position, error) {
	p, err := input.ParsePosition(text, now)
	if err != nil {
		return p, fmt.Errorf("--%s: %w", flag, err)
	}
	return p, nil
}

// timeOf parses the value of an optional time flag. It returns nil for an empty one.
func timeOf(flag, text string, now time.Time) (*time.Time, error) {
	if text == "" {
		return nil, nil
	}
	p, err := positionOf(flag, text, now)
	return &p.Time, err
}
