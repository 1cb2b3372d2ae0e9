package cli

import (
	"context"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest"
)

// startChild starts a server as the Python and TypeScript clients do, and returns its socket.
func startChild(t *testing.T, dsn string, env ...string) string {
	t.Helper()
	cmd := clitest.Program(t, "serve", "--child")
	cmd.Env = append(cmd.Env, env...)
	input, err := cmd.StdinPipe()
	require.NoError(t, err)
	output, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	t.Cleanup(func() { _, _ = input.Close(), cmd.Wait() })
	require.NoError(t, json.NewEncoder(input).Encode(map[string]any{"dsn": dsn, "parent": os.Getpid()}))
	var report struct{ Socket, Error string }
	require.NoError(t, json.NewDecoder(output).Decode(&report))
	require.Empty(t, report.Error)
	return report.Socket
}

// serviceLinks are the variables that Kubernetes gives every container for a service.
func serviceLinks(service string) (env []string) {
	for suffix, value := range map[string]string{
		"SERVICE_HOST": "127.0.0.1", "SERVICE_PORT": "1", "SERVICE_PORT_HTTP": "1", "PORT": "tcp://127.0.0.1:1", "PORT_1_TCP": "tcp://127.0.0.1:1",
		"PORT_1_TCP_PROTO": "tcp", "PORT_1_TCP_PORT": "1", "PORT_1_TCP_ADDR": "127.0.0.1",
	} {
		env = append(env, service+"_"+suffix+"="+value)
	}
	return env
}

func TestServersIgnoreTheVariablesOfKubernetesServices(t *testing.T) {
	t.Parallel()
	var env []string
	for service := range strings.FieldsSeq("REGENT REGENT_KAFKA REGENT_CONSOLE REGENT_SINK QUEEN QUEEN_S3 PG DB DATABASE JWT") {
		env = append(env, serviceLinks(service)...)
	}
	dsn := dbtest.New(t).DSN
	startChild(t, dsn, env...)
	serve := clitest.Program(t, "serve", "--port", "0")
	serve.Env = append(append(serve.Env, env...), "DATABASE_URL="+dsn)
	clitest.LaunchCmd(t, serve).Signal(t, os.Interrupt)
}

func TestChildServesTheConsoleBehindAProxy(t *testing.T) {
	t.Parallel()
	socket := startChild(t, dbtest.New(t).DSN)
	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: "localhost"}) // it keeps the Host header
	proxy.Transport = &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "unix", socket)
	}}
	application := http.StripPrefix("/admin/jobs", proxy)
	send := func(method, path, origin, body string) (int, string) {
		request := httptest.NewRequest(method, "http://shop.example.com/admin/jobs"+path, strings.NewReader(body))
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		request.Header.Set("Authorization", "Bearer of-the-application")
		request.Header.Set("Origin", origin)
		response := httptest.NewRecorder()
		application.ServeHTTP(response, request)
		text, _ := io.ReadAll(response.Body)
		return response.Code, response.Header().Get("Location") + string(text)
	}

	status, text := send(http.MethodGet, "/", "", "")
	require.Equal(t, []any{http.StatusSeeOther, "console/"}, []any{status, text})
	status, text = send(http.MethodPost, "/api/v1/push", "", `{"items": [{"queue": "emails", "payload": 1}]}`)
	require.Equal(t, http.StatusCreated, status, text)
	status, text = send(http.MethodGet, "/console/queues", "", "")
	require.Equal(t, http.StatusOK, status, text)
	require.Contains(t, text, "emails")

	status, _ = send(http.MethodPost, "/console/logout", "http://shop.example.com", "")
	require.Equal(t, http.StatusSeeOther, status)
	status, _ = send(http.MethodPost, "/console/logout", "http://other.example.com", "")
	require.Equal(t, http.StatusForbidden, status)
}

func TestChildFindsTheModeOfAPooler(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	_, err := db.Pool.Exec(t.Context(), `ALTER DATABASE `+db.Name+` SET synchronous_commit = on`)
	require.NoError(t, err)
	for name, settings := range map[string]string{
		"session": "pool_mode = session\ndefault_pool_size = 20\n",
		// It accepts the connection, and so gives no sign that prepared statements will fail.
		"transaction": "ignore_startup_parameters = client_min_messages, default_transaction_isolation, statement_timeout, " +
			"lock_timeout, idle_in_transaction_session_timeout\n",
	} {
		t.Run(name, func(t *testing.T) {
			dsn := dbtest.StartPoolerWith(t, db.Pool.Config().ConnConfig, settings).DSN(db.Name)
			socket := startChild(t, dsn)
			client := http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
				return (&net.Dialer{}).DialContext(ctx, "unix", socket)
			}}}
			response, err := client.Post("http://localhost/api/v1/push", "application/json", strings.NewReader(`{"items":[{"queue":"q","payload":1}]}`))
			require.NoError(t, err)
			require.NoError(t, response.Body.Close())
			require.Equal(t, http.StatusCreated, response.StatusCode)

			other, err := pgconn.Connect(t.Context(), dsn)
			require.NoError(t, err)
			defer other.Close(t.Context())
			prepared, err := other.Exec(t.Context(), `SELECT name FROM pg_prepared_statements`).ReadAll()
			require.NoError(t, err)
			require.Empty(t, prepared[0].Rows, "the server has left statements in a session of another client")
		})
	}
}
