package main

import "fmt"

// tokenRate is the number of values that a job emits in a second, as a language model might.
const tokenRate = 50

var streamWorkloads = []workload{
	streamsWorkload("streams-py", "Python: 8 jobs at full speed", "--seconds 3").besideDBOS().row(rate.in("values/s"), comparison{"dbos", 5}),
	streamsWorkload("streams-go", "Go: 8 jobs at full speed", "--seconds 3 --client go").inRounds(1).row(rate.in("values/s")),
	streamsWorkload("streams-ts", "TypeScript: 8 jobs at full speed", "--seconds 3 --client typescript").inRounds(1).row(rate.in("values/s")),
	steadyStreams("streams-py-100", "Python", "python", 100),
	steadyStreams("streams-py-10", "Python", "python", 10).inRounds(1),
	steadyStreams("streams-go-100", "Go", "go", 100).inRounds(1),
	steadyStreams("streams-ts-100", "TypeScript", "typescript", 100).inRounds(1),
}

// streamsWorkload leaves out the released version, which cannot emit values.
func streamsWorkload(name, title, flags string) workload {
	return workload{name: name, title: "Streams in " + title}.beside(current, "streams "+flags)
}

func (w workload) besideDBOS() workload { return w.beside("dbos", w.runs[0].command+" --system dbos") }

func steadyStreams(name, language, client string, jobs int) workload {
	total := jobs * tokenRate
	w := streamsWorkload(name, fmt.Sprintf("%s: %d jobs at %d values/s each", language, jobs, tokenRate),
		fmt.Sprintf("--seconds 4 --client %s --jobs %d --rate %d", client, jobs, total))
	var peers []comparison
	if client == "python" {
		w, peers = w.besideDBOS(), []comparison{{"dbos", 0}}
	}
	return w.row(rate.in("values/s"), peers...).row(p50.at(total), append(peers, comparison{absolute, 150})...).row(p99.at(total), peers...)
}
