package cli

import (
	"io"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func leafCommands(cmd *cobra.Command) (leaves []*cobra.Command) {
	for _, child := range cmd.Commands() {
		leaves = append(leaves, leafCommands(child)...)
	}
	if !cmd.HasSubCommands() && cmd.Name() != "help" {
		leaves = append(leaves, cmd)
	}
	return leaves
}

// parseLine runs a command line up to where the command would begin its work.
func parseLine(t *testing.T, line string) (accepted *cobra.Command, stderr string) {
	root, printed := newRootCmd(), &strings.Builder{}
	for _, cmd := range leafCommands(root) {
		cmd.Args, cmd.PreRunE = cobra.ArbitraryArgs, nil
		cmd.RunE = func(cmd *cobra.Command, _ []string) error { accepted = cmd; return nil }
		cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Annotations = nil }) // no flag is required
	}
	execute(t.Context(), root, strings.Fields(line), strings.NewReader(""), io.Discard, printed)
	return accepted, printed.String()
}

func TestNoCommandDropsAFlagSilently(t *testing.T) {
	t.Parallel()
	configures := regexp.MustCompile(`^(bench|dev|serve)`)
	settings := regexp.MustCompile(`^(url|dsn|token|context|output|retry-for|rate|reason)$`)
	tried := 0
	for _, cmd := range leafCommands(newRootCmd()) {
		path := strings.TrimPrefix(cmd.CommandPath(), "regent ")
		for _, foreign := range []string{"unheard-of", "dry-run", "queue"} {
			if cmd.Flags().Lookup(foreign) == nil {
				accepted, _ := parseLine(t, path+" --"+foreign+"=1")
				assert.Nil(t, accepted, "%s --%s", path, foreign)
			}
		}
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			for _, values := range [][2]string{{"1", "0"}, {"1s", "2s"}, {"a=1", "b=2"}, {"json", "yaml"}} {
				once := path + " --" + f.Name + "=" + values[0]
				if accepted, _ := parseLine(t, once); accepted == nil {
					continue
				}
				tried++
				accepted, stderr := parseLine(t, once+" --"+f.Name+"="+values[1])
				if strings.Contains(f.Usage, "may be repeated") {
					require.NotNil(t, accepted, once)
					assert.Regexp(t, values[0]+".*"+values[1], accepted.Flags().Lookup(f.Name).Value.String(), once)
					return
				}
				assert.Contains(t, stderr, "--"+f.Name, once)
				if !configures.MatchString(path) && !settings.MatchString(f.Name) && f.Value.Type() != "bool" {
					assert.True(t, accepted == nil, "%s must be refused if it is repeated", once)
				}
				return
			}
		})
	}
	require.Greater(t, tried, 400)
}

//test:quick
func TestEveryDurationFlagTakesDays(t *testing.T) {
	t.Parallel()
	for _, cmd := range leafCommands(newRootCmd()) {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "duration" {
				assert.NoError(t, f.Value.Set("1d"), "%s --%s", cmd.CommandPath(), f.Name)
			}
		})
	}
}
