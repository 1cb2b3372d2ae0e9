package main

import (
	"context"
	"encoding/json"
	"errors"
	"sync"
	"time"
)

// job tells the handler of the mixed workload what to do.
type job struct {
	Number int  `json:"number"`
	WorkMs int  `json:"workMs"`
	Fails  bool `json:"fails"`
}

type jobStart struct {
	Number int
	Ms     float64
}

// mixedReport is the last line of output in the mixed workload.
type mixedReport struct {
	Pushed int
	Starts []jobStart
}

// runMixed pushes and handles the jobs, from the command "start" until the input ends.
func runMixed(cfg config, c client, input *json.Decoder) (report mixedReport) {
	var command string
	if input.Decode(&command) != nil {
		return report
	}
	started := time.Now()
	var mu sync.Mutex
	handle := func(_ string, o order) error {
		mu.Lock()
		report.Starts = append(report.Starts, jobStart{o.Job.Number, time.Since(started).Seconds() * 1000})
		mu.Unlock()
		time.Sleep(time.Duration(o.Job.WorkMs) * time.Millisecond)
		if o.Job.Fails {
			return errors.New("this job always fails")
		}
		return nil
	}
	ctx, stop := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { check(c.consume(ctx, handle)) })
	for n, o := range cfg.Payloads {
		time.Sleep(time.Until(started.Add(time.Duration(n) * time.Second / time.Duration(cfg.Rate))))
		running.Go(func() { check(c.push(context.Background(), "", o)) })
	}
	for input.Decode(&command) == nil {
	}
	stop()
	running.Wait()
	report.Pushed = len(cfg.Payloads) // a failed push has ended the program
	return report
}
