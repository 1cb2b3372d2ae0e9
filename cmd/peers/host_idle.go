package main

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
)

const (
	idleProcesses = 8
	// idleWarmUp lets the pools close the connections that they opened at the start.
	idleWarmUp = 35 * time.Second
)

// countIdle counts the statements and connections of eight processes without work, each with a worker.
// For Regent a process is a server with the pool of an embedded one.
func (t *hostTarget) countIdle(ctx context.Context) (failure error) {
	proxy, err := startCountingProxy(t.dsn)
	if err != nil {
		return err
	}
	defer proxy.Close()
	start := t.startIdleRegent
	if t.shape == riverShape {
		start = startIdleRiver
	}
	for range idleProcesses {
		stop, err := start(ctx, proxy.dsn)
		if err != nil {
			return err
		}
		defer func() { failure = errors.Join(failure, stop()) }()
	}
	time.Sleep(idleWarmUp)
	began, before := time.Now(), proxy.statements.Load()
	time.Sleep(t.options.Duration)
	t.counts[hostStatements] = float64(proxy.statements.Load()-before) / time.Since(began).Seconds()
	t.counts[hostConnections] = float64(proxy.connections.Load())
	return ctx.Err()
}

func (t *hostTarget) startIdleRegent(ctx context.Context, dsn string) (stop func() error, err error) {
	s, err := startServer(t.tree, dsn, "DB_POOL_SIZE=8")
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	failed := make(chan error, 1)
	go func() { failed <- keepPopWaiting(ctx, s.url) }()
	return func() error {
		defer s.Close()
		cancel()
		return <-failed
	}, nil
}

// keepPopWaiting repeats the request of a worker with default options until ctx ends. It fails if it receives a message.
func keepPopWaiting(ctx context.Context, server string) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, server+"/api/v1/pop/queue/"+queue+"?consumerGroup="+consumerGroup+
		"&subscriptionMode=all&batch=100&partitions=1&leases=1&leaseSeconds=60&isolateCrashes=true&worker=bench&wait=true&timeout=20000", nil)
	if err != nil {
		return err
	}
	for {
		res, err := http.DefaultClient.Do(req)
		if ctx.Err() != nil {
			return nil
		} else if err != nil {
			return err
		}
		res.Body.Close()
		if res.StatusCode != http.StatusNoContent {
			return fmt.Errorf("a waiting pop: %s", res.Status)
		}
	}
}

func startIdleRiver(ctx context.Context, dsn string) (stop func() error, err error) {
	pool, err := pgxpool.New(ctx, dsn)
	if err != nil {
		return nil, err
	}
	config := &river.Config{Logger: quiet(), Queues: map[string]river.QueueConfig{queue: {MaxWorkers: 1}}, Workers: river.NewWorkers()}
	river.AddWorker(config.Workers, river.WorkFunc(func(context.Context, *river.Job[payloadJob]) error { return nil }))
	client, err := river.NewClient(riverpgxv5.New(pool), config)
	if err == nil {
		err = client.Start(ctx)
	}
	if err != nil {
		pool.Close()
		return nil, err
	}
	return func() error {
		defer pool.Close()
		return client.Stop(context.Background())
	}, nil
}

// countingProxy counts what clients send to PostgreSQL, including the pings of their pools. Unlike pg_stat_statements, it
// needs no setting that would slow the other workloads down.
type countingProxy struct {
	net.Listener
	dsn                     string
	statements, connections atomic.Int64
}

func startCountingProxy(dsn string) (*countingProxy, error) {
	config, err := pgconn.ParseConfig(dsn)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	own := url.URL{
		Scheme: "postgres", User: url.UserPassword(config.User, config.Password), Path: config.Database, RawQuery: "sslmode=disable",
		Host: "127.0.0.1:" + strconv.Itoa(listener.Addr().(*net.TCPAddr).Port),
	}
	p := &countingProxy{Listener: listener, dsn: own.String()}
	network, address := pgconn.NetworkAddress(config.Host, config.Port)
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go func() { _ = p.forward(client, network, address) }() // the client reports a connection that it has lost
		}
	}()
	return p, nil
}

func (p *countingProxy) forward(client net.Conn, network, address string) error {
	defer client.Close()
	server, err := net.Dial(network, address)
	if err != nil {
		return err
	}
	defer server.Close()
	p.connections.Add(1)
	defer p.connections.Add(-1)
	go func() {
		_, _ = io.Copy(client, server)
		_ = client.Close()
	}()
	// A message has its type and its length, which includes itself. The first has no type.
	sent := bufio.NewReader(io.TeeReader(client, server))
	for header := make([]byte, 4); ; header = make([]byte, 5) {
		if _, err := io.ReadFull(sent, header); err != nil {
			return err
		}
		if len(header) == 5 && (header[0] == 'Q' || header[0] == 'E') { // Query or Execute
			p.statements.Add(1)
		}
		length := int(binary.BigEndian.Uint32(header[len(header)-4:]))
		if length < 4 {
			return errors.New("a message is shorter than its header")
		}
		if _, err := sent.Discard(length - 4); err != nil {
			return err
		}
	}
}
