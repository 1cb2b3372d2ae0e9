// Command streams runs jobs that emit values, and their readers. cmd/peers/streams.go describes how it is controlled.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"sync"
	"time"

	regent "regent.local/regent/api/sdk/go"
)

type config struct {
	URL      string
	Handlers int // jobs at once
	Backlog  int // values of a job
	Rate     int // values a second of all jobs; 0: no limit
}

// answer is the payload of a job, which ends early at Until. All times are in microseconds since 1970.
type answer struct {
	Values int
	Until  int64
}

type token struct {
	Index int    `json:"index"`
	Sent  int64  `json:"sent"`
	Text  string `json:"text"`
	Last  bool   `json:"last"`
}

type report struct {
	Handled int64
	Timings [][2]int64
}

type streams struct {
	config
	client *regent.Client
	task   *regent.Task[answer, regent.NoOutput]

	mu     sync.Mutex
	report report
}

func main() {
	ctx, input, s := context.Background(), json.NewDecoder(os.Stdin), &streams{}
	check(input.Decode(&s.config))
	var err error
	s.client, err = regent.New(s.URL)
	check(err)
	s.task = regent.NewTask("bench", regent.TaskOptions[answer]{Steps: true, Concurrency: s.Handlers},
		func(ctx context.Context, m regent.Message[answer]) error {
			_, err := regent.Step(ctx, "answer", func(ctx context.Context) (any, error) { return nil, s.emit(ctx, m.Value) })
			return err
		})
	go func() { check(regent.Work(ctx, s.client, s.task)) }()
	s.read(ctx, answer{Values: 1})
	fmt.Println("ready")

	var period [2]int64
	check(input.Decode(&period))
	var callers sync.WaitGroup
	for range s.Handlers {
		callers.Go(func() {
			for time.Now().UnixMicro() < period[1] {
				s.record(s.read(ctx, answer{s.Backlog, period[1]}), period[0], period[1])
			}
		})
	}
	callers.Wait()
	_, _ = io.Copy(io.Discard, os.Stdin)
	check(json.NewEncoder(os.Stdout).Encode(s.report))
}

func (s *streams) emit(ctx context.Context, a answer) error {
	began := time.Now()
	for index := 0; ; index++ {
		if s.Rate > 0 {
			time.Sleep(time.Until(began.Add(time.Duration(index*s.Handlers) * time.Second / time.Duration(s.Rate))))
		}
		now := time.Now().UnixMicro()
		value := token{index, now, " token", index == a.Values-1 || now >= a.Until}
		if err := regent.Emit(ctx, value); err != nil || value.Last {
			return err
		}
	}
}

// read runs a job, and returns when each of its values was sent and received.
func (s *streams) read(ctx context.Context, a answer) (timings [][2]int64) {
	job, err := s.task.Enqueue(ctx, s.client, a)
	check(err)
	var value token
	for item, err := range job.Emitted(ctx, "") {
		check(err)
		check(json.Unmarshal(item.Value, &value))
		if value.Index != len(timings) {
			log.Fatalf("value %d came in place of %d", value.Index, len(timings))
		}
		timings = append(timings, [2]int64{value.Sent, time.Now().UnixMicro()})
	}
	if !value.Last {
		log.Fatal("the last values are missing")
	}
	return timings
}

func (s *streams) record(timings [][2]int64, begin, end int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range timings {
		if t[1] >= begin && t[1] < end {
			s.report.Handled++
		}
	}
	if s.Rate > 0 {
		s.report.Timings = append(s.report.Timings, timings...)
	}
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
