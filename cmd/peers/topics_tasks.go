package main

import (
	"fmt"
	"slices"
	"strings"
)

// costRate is the rate at which the CPU time of a job is measured, after its delay and in the same run.
const costRate = 100

// taskBacklog is the same for several languages, which then copy one database.
const taskBacklog = 40_000

// taskApplication describes the workloads of one language, in which a task has default options.
type taskApplication struct {
	name, title, flags string
	peers              []string
	backlog            int // of the drain
	delayRate          int // one that Regent and the peers sustain easily
	rounds             int
}

// taskTargets are ratios to the first peer; 0 is none.
type taskTargets struct{ enqueue, both, delay, p99, cost float64 }

// The released version and the languages without targets run once, which halves the time.
var (
	goTasks         = taskApplication{"go", "Go", "", []string{"river"}, taskBacklog, 200, defaultRounds}
	typeScriptTasks = taskApplication{"ts", "TypeScript", " --client typescript", []string{"pg-boss"}, taskBacklog, 200, 1}
	pythonTasks     = taskApplication{"py", "Python", " --client python", []string{"procrastinate"}, taskBacklog, 50, 1}
	asyncioTasks    = taskApplication{"asyncio", "Python asyncio", " --client asyncio", nil, taskBacklog, 50, 1}
	// Each of Django's threads has a connection of its own.
	djangoTasks = taskApplication{
		"django", "Django", fmt.Sprintf(" --client django --producers %d --handlers %[1]d", poolSize),
		[]string{"procrastinate", "django-tasks-db"}, 6000, 50, defaultRounds,
	}

	goTaskWorkloads = slices.Concat(goTasks.onBothPaths(
		taskTargets{enqueue: 0.9, both: 0.9, delay: 1.3, p99: 1.5, cost: 1.7},
		taskTargets{enqueue: 3, both: 2.2, delay: 1.9, cost: 1.7},
	), goTasks.drains(2.3, 0))
	typeScriptTaskWorkloads = slices.Concat(typeScriptTasks.onBothPaths(taskTargets{}, taskTargets{}), typeScriptTasks.drains(0, 0))
	pythonTaskWorkloads     = slices.Concat(pythonTasks.onBothPaths(taskTargets{}, taskTargets{}), pythonTasks.drains(0, 0), asyncioTasks.drains(0, 0))
	djangoTaskWorkloads     = slices.Concat(djangoTasks.inTransaction(taskTargets{enqueue: 0.9, delay: 1, cost: 0.85}), []workload{
		djangoTasks.enqueue("", "outside a transaction", "", 0.9),
		djangoTasks.enqueue("-reconnect", "on a new connection", " --via transaction --reconnect", 0),
	}, djangoTasks.drains(4, 4))
)

func (t taskApplication) onBothPaths(inTransaction, overHTTP taskTargets) []workload {
	return append(t.inTransaction(inTransaction), t.onPath("", "over HTTP", "", overHTTP)...)
}

func (t taskApplication) inTransaction(targets taskTargets) []workload {
	return t.onPath("-tx", "in a transaction", " --via transaction", targets)
}

// onPath returns the workloads that enqueue in one way.
func (t taskApplication) onPath(suffix, path, via string, targets taskTargets) []workload {
	steady := fmt.Sprintf("--op e2e --rate %d --cpu-rate %d --seconds 3", t.delayRate, costRate)
	return []workload{
		t.enqueue(suffix, path, via, targets.enqueue),
		t.workload("both"+suffix, "enqueue "+path+" and run", "--op e2e"+via).guardedRow(rate.in("jobs/s"), t.overPeers(targets.both)...),
		t.workload("steady"+suffix, "a steady rate "+path, steady+via).
			guardedRow(p50.at(t.delayRate), t.overPeers(targets.delay)...).
			guardedRow(p99.at(t.delayRate), t.overPeers(targets.p99)...).
			guardedRow(totalCost.at(costRate), t.overPeers(targets.cost)...),
	}
}

func (t taskApplication) enqueue(suffix, path, via string, target float64) workload {
	return t.workload("enqueue"+suffix, "enqueue "+path, "--op push"+via).guardedRow(rate.in("jobs/s"), t.overPeers(target)...)
}

// drains returns the drain of a task that returns nothing, and that of one that returns a value.
func (t taskApplication) drains(target, targetWithValue float64) []workload {
	flags := fmt.Sprint("--op drain --preload ", t.backlog)
	noValue := t.workload("drain", "drain", flags).guardedRow(rate.in("jobs/s"), t.overPeers(target)...)
	return []workload{
		noValue,
		t.workload("drain-value", "drain, returning a value", flags+" --returns").beside("no-value", noValue.runs[0].command).
			guardedRow(rate.in("jobs/s"), append(t.overPeers(targetWithValue), comparison{"no-value", 0.5})...),
	}
}

func (t taskApplication) workload(name, title, flags string) workload {
	command := "application --task " + flags + t.flags
	if t.rounds == 1 && !strings.Contains(flags, "--seconds") {
		command += " --seconds 2" // which also gives Node's compiler and Python's connections a longer warm-up
	}
	w := newWorkload("task-"+t.name+"-"+name, t.title+": "+title, command).inRounds(t.rounds)
	for _, peer := range t.peers {
		w = w.beside(peer, command+" --system "+peer)
	}
	return w.once(released, "django-tasks-db")
}

func (t taskApplication) overPeers(target float64) (comparisons []comparison) {
	for _, peer := range t.peers {
		comparisons, target = append(comparisons, comparison{peer, target}), 0
	}
	return comparisons
}
