package integration

import (
	"context"
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers"
)

// nodeLibraries is the project that tests the TypeScript client with other libraries. Its build also checks types, and
// needs nodePackages, which installs those libraries.
var (
	nodePackages  = toolChain{dir: "ts/integration", probe: node.probe, fetch: node.fetch, build: []string{"true"}}
	nodeLibraries = toolChain{dir: nodePackages.dir, probe: node.probe, fetch: []string{"true"}, build: []string{"npm", "run", "--silent", "build"}}
)

// A nodeProject runs compiled programs of nodeLibraries against a database and a server of their own.
type nodeProject struct {
	*fixture
	env []string
}

func newNodeProject(t *testing.T) nodeProject {
	t.Parallel()
	f := &fixture{T: t, db: dbtest.New(t)}
	t.Cleanup(workers.Start(t.Context(), workers.Timers(db.New(f.db.Pool), workers.TimerConfig{Every: 100 * time.Millisecond}, nil, slog.Default())))
	f.url = serveOn(t, func(cfg *api.Config) {
		cfg.DatabaseURL, cfg.PoolSize, cfg.EncryptionKey = f.db.DSN, 4, strings.Repeat("ab", 32)
	})
	// postgres.js cannot read the directory of a socket from a URL.
	c := f.db.Pool.Config().ConnConfig
	return nodeProject{f, []string{"REGENT_URL=" + f.url, "DATABASE_URL=postgresql:///" + c.Database,
		"PGHOST=" + c.Host, fmt.Sprint("PGPORT=", c.Port), "PGUSER=" + c.User, "PGPASSWORD=" + c.Password}}
}

// withProgram lets the programs start their own server.
func (p nodeProject) withProgram() nodeProject {
	regent, err := regentCommand()
	require.NoError(p, err)
	p.env = append(p.env, "REGENT_BIN="+regent)
	return p
}

// proxyWithTLS serves the database with a certificate that is valid for 127.0.0.1 but not for localhost. It returns the
// variables for the port and the trusted certificate.
func (p nodeProject) proxyWithTLS() []string {
	issuer := httptest.NewTLSServer(nil)
	issuer.Close()
	root := filepath.Join(p.TempDir(), "root.pem")
	require.NoError(p, os.WriteFile(root, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: issuer.Certificate().Raw}), 0o600))
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(p, err)
	p.Cleanup(func() { _ = listener.Close() })
	database := p.db.Pool.Config().ConnConfig
	network, address := pgconn.NetworkAddress(database.Host, database.Port)
	forward := func(plain net.Conn) {
		defer plain.Close()
		upstream, err := net.Dial(network, address)
		if err != nil {
			return
		}
		defer upstream.Close()
		_, _ = io.CopyN(io.Discard, plain, 8) // the SSLRequest
		_, _ = plain.Write([]byte("S"))
		client := tls.Server(plain, &tls.Config{Certificates: issuer.TLS.Certificates})
		go func() { _, _ = io.Copy(client, upstream); _ = plain.Close() }()
		_, _ = io.Copy(upstream, client)
	}
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go forward(conn)
		}
	}()
	return []string{fmt.Sprint("PGPORT=", listener.Addr().(*net.TCPAddr).Port), "NODE_EXTRA_CA_CERTS=" + root, "SSL_CERT_FILE=" + root}
}

func (p nodeProject) command(ctx context.Context, program string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "node", filepath.Join(nodeLibraries.dir, "build", program+".js"))
	cmd.Env = slices.Concat(os.Environ(), []string{slowdownVariable()}, p.env)
	cmd.WaitDelay = time.Minute // a process that the program has started may still hold the output open
	return cmd
}

func (p nodeProject) run(program string) string {
	p.Helper()
	ctx, cancel := context.WithTimeout(p.Context(), 30*time.Minute) // a long run enqueues 400,000 jobs
	defer cancel()
	out, err := p.command(ctx, program).CombinedOutput()
	require.NoError(p, err, "%s: %s", program, out)
	return string(out)
}

// TestTypeScriptTasks runs the tests in ts/integration that do not need nodePackages.
func TestTypeScriptTasks(t *testing.T) {
	requireTools(t, &node)
	p := newNodeProject(t)
	for _, name := range []string{"tasks", "enqueue", "failures", "capture", "capture-steps", "capture-emitted", "capture-mailbox", "queries"} {
		t.Run(name, func(t *testing.T) {
			nodeProject{&fixture{T: t}, p.env}.run("../../build/integration/" + name + ".test")
		})
	}
}

func TestTypeScriptEnqueuesManyJobs(t *testing.T) {
	dbtest.Long(t)
	requireTools(t, &node)
	p := newNodeProject(t)
	p.env = append(p.env, "REGENT_TEST_LONG=1")
	p.run("../../build/integration/enqueue.test")
}

//test:slow
func TestTypeScriptIntegration(t *testing.T) {
	examples := codeBlocks(t, "ts/README.md", "ts")
	stale, err := filepath.Glob(filepath.Join(nodeLibraries.dir, "example-*.ts"))
	require.NoError(t, err)
	for _, file := range stale {
		require.NoError(t, os.Remove(file))
	}
	for i, example := range examples {
		example = strings.ReplaceAll(example, "'"+defaultURL+"'", "process.env.REGENT_URL!")
		require.NoError(t, os.WriteFile(filepath.Join(nodeLibraries.dir, fmt.Sprintf("example-%d.ts", i)), []byte(example), 0o600))
	}
	requireTools(t, &node, &nodePackages, &nodeLibraries)
	// examplesWith returns the programs of the README that contain a text.
	examplesWith := func(t *testing.T, text string) (programs []string) {
		for i, example := range examples {
			if strings.Contains(example, text) {
				programs = append(programs, fmt.Sprint("example-", i))
			}
		}
		require.NotEmpty(t, programs)
		return programs
	}
	// A program in this directory imports version 1 of Drizzle.
	out, err := exec.CommandContext(t.Context(), "sh", "-ec", `cd "$1"; "$0" .; mkdir -p build; cp "../build/$2.js" build/example.js`,
		tool("install/node"), filepath.Join(nodeLibraries.dir, "drizzle1"), examplesWith(t, "drizzle-orm")[0]).CombinedOutput()
	require.NoError(t, err, "%s", out)
	must(regentCommand())
	t.Parallel()

	t.Run("Within", func(t *testing.T) { newNodeProject(t).run("within.test") })

	t.Run("ExamplesOfWithin", func(t *testing.T) {
		p := newNodeProject(t)
		p.query(`CREATE TABLE orders (id bigint PRIMARY KEY, customer text)`)
		for _, program := range examplesWith(t, "within") {
			p.run(program)
			require.Equal(t, []string{"17"}, p.query(`DELETE FROM orders RETURNING id::text`), program)
			require.Equal(t, []string{`{"id":17}`}, p.query(`SELECT payload::text FROM queen.pop_v1('shipments', 1, 'copy', p_auto_ack => true, p_subscription_mode => 'all')`), program)
		}
	})

	t.Run("Drizzle1", func(t *testing.T) {
		p := newNodeProject(t)
		p.query(`CREATE TABLE orders (id bigint PRIMARY KEY, customer text)`)
		p.run("../drizzle1/build/example")
		require.Equal(t, []string{`{"id":17}`}, p.query(`SELECT payload::text FROM queen.pop_v1('shipments')`))
	})

	t.Run("TasksInTransactions", func(t *testing.T) { newNodeProject(t).run("task-transactions.test") })

	t.Run("Steps", func(t *testing.T) {
		p := newNodeProject(t)
		for _, program := range []string{"steps.test", "children.test", "endings.test", "step-transactions.test"} {
			p.run(program)
		}
	})

	t.Run("Sentry", func(t *testing.T) { newNodeProject(t).run("sentry.test") })

	t.Run("Embedding", func(t *testing.T) {
		p := newNodeProject(t).withProgram()
		p.run("embed.test")
		p.run("console.test")
	})

	t.Run("CertificateForAnotherName", func(t *testing.T) {
		p := newNodeProject(t).withProgram()
		p.env = append(p.env, p.proxyWithTLS()...)
		p.run("tls.test")
	})

	t.Run("OpenTelemetry", func(t *testing.T) { newNodeProject(t).run("otel.test") })

	t.Run("Schemas", func(t *testing.T) { newNodeProject(t).run("schema.test") })

	t.Run("TestHelpers", func(t *testing.T) { newNodeProject(t).run("testing.test") })

	t.Run("TestServer", func(t *testing.T) {
		t.Parallel()
		nodeProject{fixture: &fixture{T: t}}.withProgram().run("server.test")
	})
}
