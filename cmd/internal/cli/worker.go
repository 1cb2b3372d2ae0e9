package cli

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func newWorkerCmd() *cobra.Command {
	return parentCmd("worker", "List the workers of tasks, and their definitions", newWorkerListCmd(), newWorkerShowCmd(), newDefinitionsCmd(), newRetireCmd())
}

// workersWhere returns the running workers for which keep is true.
func workersWhere(cmd *cobra.Command, c client.Client, keep func(wire.ListedWorker) bool) ([]wire.ListedWorker, error) {
	list, err := client.Decoded[wire.WorkerList](c.Workers(cmd.Context()))
	if err != nil {
		return nil, fmt.Errorf("list workers: %w", err)
	}
	workers := []wire.ListedWorker{}
	for _, w := range list.Workers {
		if keep(w) {
			workers = append(workers, w)
		}
	}
	return workers, nil
}

func newWorkerListCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "list", Short: "List the running workers of tasks", Args: cobra.NoArgs,
		Long: `List shows each worker as it has last reported itself, which it does every 15
seconds. One that has crashed disappears after a minute.`,
	}
	queue := cmd.Flags().String("task", "", "only the workers that have the task with this queue")
	return clientCmd(cmd, func(c client.Client, format term.Format, _ []string) error {
		workers, err := workersWhere(cmd, c, func(w wire.ListedWorker) bool {
			return *queue == "" || slices.ContainsFunc(w.Tasks, func(t wire.WorkerTask) bool { return t.Queue == *queue })
		})
		if err != nil {
			return err
		}
		table := term.Table{Header: []string{"NAME", "STARTED", "LAST SEEN", "TASKS", "RUNNING"}}
		for _, w := range workers {
			var running []string
			for _, task := range w.Tasks {
				if task.Running > 0 {
					running = append(running, fmt.Sprintf("%d %s", task.Running, task.Queue))
				}
			}
			table.Rows = append(table.Rows, []string{w.Name, w.StartedAt.Format(time.RFC3339), w.LastSeenAt.Format(time.RFC3339),
				strconv.Itoa(len(w.Tasks)), term.OneLine(strings.Join(running, ", "), 80)})
		}
		return format.PrintList(cmd, workers, term.Items(workers), func() term.Table { return table })
	})
}

func newWorkerShowCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "show NAME", Short: "Show every task of a worker, with its running jobs", Args: cobra.ExactArgs(1),
		Long: `Show takes a worker's name or id. Several workers can have the same name.`,
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		workers, err := workersWhere(cmd, c, func(w wire.ListedWorker) bool { return w.Name == args[0] || w.ID == args[0] })
		if err != nil {
			return err
		}
		if len(workers) == 0 {
			return fmt.Errorf("no worker %q has reported itself in the last minute", args[0])
		}
		table := term.Table{Header: []string{"ID", "LAST SEEN", "TASK", "RUNNING"}}
		for _, w := range workers {
			for _, task := range w.Tasks {
				table.Rows = append(table.Rows, []string{w.ID, w.LastSeenAt.Format(time.RFC3339), task.Queue, strconv.Itoa(int(task.Running))})
			}
		}
		return format.PrintList(cmd, workers, term.Items(workers), func() term.Table { return table })
	})
}

func newDefinitionsCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "definitions QUEUE", Short: "List the definitions that the workers of a task have had", Args: cobra.ExactArgs(1),
		Long: `Definitions lists them newest first. The newest active one is in force. One that has
had no worker for five minutes, while another had one, ends with the state lapsed.`,
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		text, err := c.Definitions(cmd.Context(), args[0])
		if err != nil {
			return fmt.Errorf("list definitions: %w", err)
		}
		return printDefinitions(cmd, format, text)
	})
}

func newRetireCmd() *cobra.Command {
	cmd := &cobra.Command{
		Use: "retire QUEUE NUMBER", Short: "Stop using a definition of a task at once", Args: cobra.ExactArgs(2),
		Long: `Retire gives the queue the options of the next definition, as after a rollback,
without waiting for this one to end. Its workers keep running. If it needs
order and the next does not, stop them first.`,
		Example: `  regent worker retire emails 2`,
	}
	return clientCmd(cmd, func(c client.Client, format term.Format, args []string) error {
		number, err := strconv.ParseInt(args[1], 10, 32)
		if err != nil || number < 1 {
			return fmt.Errorf(`NUMBER must be a number from "regent worker definitions", not %q`, args[1])
		}
		text, err := c.Retire(cmd.Context(), args[0], int32(number))
		if err != nil {
			return fmt.Errorf("retire definition: %w", err)
		}
		return printDefinitions(cmd, format, text)
	})
}

func printDefinitions(cmd *cobra.Command, format term.Format, text json.RawMessage) error {
	var list wire.TaskDefinitions
	if err := client.Decode(text, &list); err != nil {
		return err
	}
	table := term.Table{Header: []string{"NUMBER", "STATE", "LAST SEEN", "DEFINITION"}}
	for _, d := range list.Definitions {
		definition, _ := json.Marshal(d.Definition) // numbers can always be encoded
		table.Rows = append(table.Rows, []string{strconv.Itoa(int(d.Number)), d.State, d.LastSeenAt.Format(time.RFC3339), string(definition)})
	}
	return format.PrintList(cmd, list.Definitions, term.Items(list.Definitions), func() term.Table { return table })
}
