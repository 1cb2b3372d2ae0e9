package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"time"

	"regent.local/regent/cmd/benchkit"
)

// cost is what one probe has used. Regent means this process, which contains the server, the loops and the commands.
type cost struct {
	Probe string
	// Buffers counts the pages of tables and indexes that were read, apart from the catalogs.
	Buffers int64
	// Allocated counts the bytes that Regent has allocated.
	Allocated uint64
	// These are CPU seconds, and the largest growth in bytes of a process's private memory. They need Linux.
	DatabaseCPU, RegentCPU       float64
	DatabaseMemory, RegentMemory int64
	// Stopped means that the probe has reached cpuLimit.
	Stopped bool
}

// countWork measures the parts of a cost that do not depend on the machine.
func (s *site) countWork(ctx context.Context, c *cost, work func() error) error {
	before, err := s.buffers(ctx)
	if err != nil {
		return err
	}
	allocated := allocatedBytes()
	if err := work(); err != nil {
		return err
	}
	c.Allocated = allocatedBytes() - allocated
	after, err := s.buffers(ctx)
	c.Buffers = after - before
	return err
}

func allocatedBytes() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// buffers returns the total so far. A backend reports its reads only once a second, when it is told to, and when it ends.
func (s *site) buffers(ctx context.Context) (total int64, err error) {
	for s.pool.Stat().AcquiredConns() > 0 && ctx.Err() == nil {
		time.Sleep(time.Millisecond)
	}
	for _, conn := range s.pool.AcquireAllIdle(ctx) {
		_, flushErr := conn.Exec(ctx, `SELECT pg_stat_force_next_flush()`)
		conn.Release()
		err = errors.Join(err, flushErr)
	}
	for running := true; running && err == nil; {
		err = s.pool.QueryRow(ctx, `SELECT EXISTS (SELECT FROM pg_stat_activity WHERE application_name = $1 AND datname = current_database())`,
			commandName).Scan(&running)
	}
	if err != nil {
		return 0, err
	}
	err = s.pool.QueryRow(ctx, `SELECT sum(pg_stat_get_blocks_fetched(oid))::bigint FROM pg_class WHERE oid >= 16384`).Scan(&total)
	return total, err
}

// process has the first and the latest readings of a process.
type process struct {
	firstCPU, lastCPU       float64
	firstMemory, peakMemory int64
}

// watchProcesses measures the rest of a cost, and calls stop when its CPU time exceeds cpuLimit. It takes samples, because the
// backend of a command ends before the command does.
func watchProcesses(postmaster int, c *cost, work func() error, stop func()) error {
	debug.FreeOSMemory()
	processes := map[int]*process{}
	if err := sample(postmaster, processes); err != nil {
		return err
	}
	for _, p := range processes {
		p.firstCPU, p.firstMemory = p.lastCPU, p.peakMemory
	}
	ended := make(chan error, 1)
	go func() { ended <- work() }()
	for {
		var err error
		running := true
		select {
		case err = <-ended:
			running = false
		case <-time.After(20 * time.Millisecond):
		}
		_ = sample(postmaster, processes) // it has worked once
		c.addUp(processes)
		switch {
		case running && c.cpu() > cpuLimit:
			c.Stopped = true
			stop()
		case !running && c.Stopped:
			return nil
		case !running:
			return err
		}
	}
}

// cpuLimit is the CPU time in seconds after which a probe is stopped.
const cpuLimit = 60

func (c *cost) addUp(processes map[int]*process) {
	c.DatabaseCPU, c.DatabaseMemory = 0, 0
	for pid, p := range processes {
		cpu, memory := p.lastCPU-p.firstCPU, p.peakMemory-p.firstMemory
		if pid == os.Getpid() {
			c.RegentCPU, c.RegentMemory = cpu, memory
		} else {
			c.DatabaseCPU, c.DatabaseMemory = c.DatabaseCPU+cpu, max(c.DatabaseMemory, memory)
		}
	}
}

// sample reads this process and the children of the postmaster.
func sample(postmaster int, processes map[int]*process) error {
	children, err := os.ReadFile(fmt.Sprintf("/proc/%[1]d/task/%[1]d/children", postmaster))
	if err != nil {
		return fmt.Errorf("list the processes of PostgreSQL, which needs Linux: %w", err)
	}
	for _, word := range append(strings.Fields(string(children)), strconv.Itoa(os.Getpid())) {
		pid, _ := strconv.Atoi(word)
		var size, resident, shared int64
		pages, _ := os.ReadFile("/proc/" + word + "/statm")
		_, memoryErr := fmt.Sscan(string(pages), &size, &resident, &shared)
		seconds, cpuErr := benchkit.ProcessSeconds(pid)
		if memoryErr != nil || cpuErr != nil { // it has just ended
			continue
		}
		if processes[pid] == nil {
			processes[pid] = &process{}
		}
		p := processes[pid]
		p.lastCPU, p.peakMemory = seconds, max(p.peakMemory, (resident-shared)*int64(os.Getpagesize()))
	}
	return nil
}
