package cli

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
)

// completionTimeout bounds how long a shell waits for names. Tests lengthen it.
var completionTimeout = 2 * time.Second

// lister returns completion candidates.
type lister func(ctx context.Context, cmd *cobra.Command) ([]string, error)

// completeNames registers shell completion of queues, groups, contexts and enumerations.
func completeNames(cmd *cobra.Command) {
	for _, child := range cmd.Commands() {
		completeNames(child)
	}
	flags := map[string]lister{"group": groupNames, "context": contextNamesOf}
	if cmd.Name() != "openapi" {
		flags["output"] = fixedWords("table", "json", "ndjson", "yaml")
	}
	for name, list := range flags {
		if cmd.Flags().Lookup(name) != nil {
			_ = cmd.RegisterFlagCompletionFunc(name, func(cmd *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
				return complete(cmd, list)
			})
		}
	}
	if lists := argumentLists(cmd); lists != nil && !cmd.HasSubCommands() {
		cmd.ValidArgsFunction = func(cmd *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			switch {
			case len(args) >= len(lists):
				return nil, cobra.ShellCompDirectiveNoFileComp
			case lists[len(args)] == nil: // a file
				return nil, cobra.ShellCompDirectiveDefault
			}
			return complete(cmd, lists[len(args)])
		}
	}
}

// argumentLists returns a lister for each argument in the usage line, or nil if none can be
// completed.
func argumentLists(cmd *cobra.Command) (lists []lister) {
	parent := ""
	if cmd.HasParent() {
		parent = cmd.Parent().Name()
	}
	for _, word := range strings.Fields(cmd.Use)[1:] {
		switch word = strings.Trim(word, "[]"); {
		case word == "QUEUE", word == "NAME" && parent == "queue":
			lists = append(lists, queueNames)
		case word == "GROUP":
			lists = append(lists, groupNames)
		case word == "NAME" && parent == "context":
			lists = append(lists, contextNamesOf)
		case word == "FILE" && len(lists) > 0:
			lists = append(lists, nil)
		}
	}
	return lists
}

// complete returns the candidates. It ignores errors, which a shell cannot display.
func complete(cmd *cobra.Command, list lister) ([]string, cobra.ShellCompDirective) {
	ctx, cancel := context.WithTimeout(cmd.Context(), completionTimeout)
	defer cancel()
	names, err := list(ctx, cmd)
	if err != nil {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

func fixedWords(all ...string) lister {
	return func(context.Context, *cobra.Command) ([]string, error) { return all, nil }
}

func contextNamesOf(context.Context, *cobra.Command) ([]string, error) {
	f, err := target.LoadContexts()
	if err != nil {
		return nil, err
	}
	return slices.Sorted(maps.Keys(f.Contexts)), nil
}

func queueNames(ctx context.Context, cmd *cobra.Command) (names []string, err error) {
	c, err := completionClient(ctx, cmd)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	text, err := c.Queues(ctx)
	if err != nil {
		return nil, err
	}
	var list struct{ Queues []queueInfo }
	err = json.Unmarshal(text, &list)
	for _, q := range list.Queues {
		names = append(names, q.Name)
	}
	return names, err
}

func groupNames(ctx context.Context, cmd *cobra.Command) ([]string, error) {
	c, err := completionClient(ctx, cmd)
	if err != nil {
		return nil, err
	}
	defer c.Close()
	text, err := c.Groups(ctx)
	if err != nil {
		return nil, err
	}
	var list []groupInfo
	err = json.Unmarshal(text, &list)
	names := map[string]bool{}
	for _, g := range list {
		names[g.Name] = true
	}
	return slices.Sorted(maps.Keys(names)), err
}

// completionClient connects using the flags typed so far.
func completionClient(ctx context.Context, cmd *cobra.Command) (client.Client, error) {
	if err := target.RejectEmptyAddress(cmd); err != nil {
		return client.Client{}, err
	}
	value := func(flag string) string {
		if f := cmd.Flags().Lookup(flag); f != nil {
			return f.Value.String()
		}
		return ""
	}
	remote := target.Flags{URL: value("url"), DSN: value("dsn"), Token: value("token")}
	if folder := value("data-dir"); folder != "" {
		f := tailFlags{target: remote, dataDir: folder}
		dsn, err := f.resolveDSN(cmd)
		if err != nil {
			return client.Client{}, err
		}
		remote.DSN = dsn
	}
	return client.Open(ctx, cmd, &remote)
}
