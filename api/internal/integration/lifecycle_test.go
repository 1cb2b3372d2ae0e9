package integration

import (
	"bufio"
	"context"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/components"
)

func TestStopEndsWaitingPops(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	waiting := ts.PopLater("/api/v1/pop/queue/q?wait=true&timeout=60000")
	ts.WaitForWaiters(1)
	ts.Drain()
	got := <-waiting
	require.NoError(t, got.Err)
	require.Equal(t, http.StatusNoContent, got.Status)
	require.Less(t, got.Duration, 30*time.Second)
}

func TestRunStopsGracefully(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	var log apitest.LogBuffer
	s, err := api.New(ts.Config, ts.Pool.Pgx(), slog.New(slog.NewTextHandler(&log, nil)))
	require.NoError(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx, listener) }()
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	var calls sync.WaitGroup
	calls.Go(func() {
		response, err := client.Get("http://" + listener.Addr().String() + "/api/v1/pop/queue/q?wait=true&timeout=20000")
		if err != nil {
			t.Error(err)
			return
		}
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		if response.StatusCode != http.StatusNoContent {
			t.Error(response.Status)
		}
	})
	require.Eventually(t, func() bool { return len(components.Of(s).Waiting.Waiting()) > 0 }, 20*time.Second, time.Millisecond)
	cancel()
	calls.Wait()
	require.NoError(t, <-ended)
	require.Regexp(t, `WARN.*runs no maintenance.*regentserver.Start`, log.String())
}

// A client that sends its headers or its body slowly is disconnected, and delays no other client.
func TestSlowClientsAreDisconnected(t *testing.T) {
	t.Parallel()
	// Any client can miss a short timeout on a busy machine, so each server has only one.
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.HeaderTimeout, cfg.BodyTimeout = time.Hour, 300*time.Millisecond })
	serve := func(ts *apitest.Server) string {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		go ts.Serve(listener) // until the server stops
		return listener.Addr().String()
	}
	address := serve(ts)
	impatient := serve(apitest.NewServerOn(t, ts.DB, func(cfg *api.Config) { cfg.HeaderTimeout = 300 * time.Millisecond }))
	dial := func(address, text string) net.Conn {
		conn, err := net.Dial("tcp", address)
		require.NoError(t, err)
		t.Cleanup(func() { conn.Close() })
		require.NoError(t, conn.SetDeadline(time.Now().Add(20*time.Second)))
		_, err = io.WriteString(conn, text)
		require.NoError(t, err)
		return conn
	}
	const unfinished = "GET /livez HTTP/1.1\r\nHost: x\r\nX-Slow: "
	head := dial(impatient, unfinished)
	for range 50 {
		dial(address, unfinished)
	}
	body := dial(address, "POST /api/v1/push HTTP/1.1\r\nHost: x\r\nContent-Length: 1000\r\n\r\n{")
	drip := dial(address, "POST /api/v1/push HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n")
	go func() {
		for {
			if _, err := io.WriteString(drip, "1\r\n \r\n"); err != nil {
				return
			}
			time.Sleep(20 * time.Millisecond)
		}
	}()
	response, err := http.Get("http://" + address + "/livez")
	require.NoError(t, err)
	response.Body.Close()
	require.Equal(t, 200, response.StatusCode)
	for _, conn := range []net.Conn{body, drip} {
		got, err := http.ReadResponse(bufio.NewReader(conn), nil)
		require.NoError(t, err)
		require.Equal(t, http.StatusRequestTimeout, got.StatusCode)
		got.Body.Close()
	}
	_, err = io.ReadAll(head)
	require.NotErrorIs(t, err, os.ErrDeadlineExceeded, "the server closes or resets the connection")
	require.Zero(t, ts.StoredCount())
	// Headers without an end are rejected as too large.
	huge := dial(address, "GET /livez HTTP/1.1\r\nHost: x\r\nX-Huge: "+strings.Repeat("x", 200<<10))
	got, err := http.ReadResponse(bufio.NewReader(huge), nil)
	require.NoError(t, err)
	require.Equal(t, http.StatusRequestHeaderFieldsTooLarge, got.StatusCode)
	got.Body.Close()
}
