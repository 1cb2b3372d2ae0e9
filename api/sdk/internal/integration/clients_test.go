// Package integration tests the Go, TypeScript and Python clients against a real server. The tests of
// a language are skipped if its toolchain is unavailable. Their working directory is api/sdk.
//
// A compiler or installer can keep a worker from renewing its leases. A test therefore runs them before it calls
// t.Parallel, when no other test is running.
package integration

import (
	"context"
	"errors"
	"fmt"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	testprogram "regent.local/regent/api/sdk/internal/program"
	"regent.local/regent/db"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/workers"
)

// root is the absolute path of the repository.
var root = must(filepath.Abs("../../../.."))

func TestMain(m *testing.M) {
	if config := os.Getenv(workerEnv); config == "" {
		if err := os.Chdir(filepath.Join(root, "api", "sdk")); err != nil {
			log.Fatal(err)
		}
		dbtest.Main(m, dbtest.WithParallelism(4)) // a test waits for about half of its time
	} else if err := runGoWorker(config); err != nil {
		log.Fatal(err)
	}
}

// serve starts a server that also fires timers.
func serve(t *testing.T) (url string) {
	t.Helper()
	database := dbtest.New(t)
	t.Cleanup(workers.Start(t.Context(), workers.Timers(db.New(database.Pool), workers.TimerConfig{Every: 100 * time.Millisecond}, nil, slog.Default())))
	return serveOn(t, func(cfg *api.Config) { cfg.DatabaseURL, cfg.PoolSize = database.DSN, 8 })
}

// serveOn starts a server with another configuration.
func serveOn(t *testing.T, change func(*api.Config)) (url string) {
	t.Helper()
	return serveBehind(t, change, http.Handler.ServeHTTP)
}

// serveBehind starts a server whose requests pass through proxy.
func serveBehind(t *testing.T, change func(*api.Config), proxy func(http.Handler, http.ResponseWriter, *http.Request)) (url string) {
	t.Helper()
	return listen(t, startServer(t, change), proxy)
}

func listen(t *testing.T, server *api.Server, proxy func(http.Handler, http.ResponseWriter, *http.Request)) (url string) {
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { proxy(server.Handler(), w, r) }))
	t.Cleanup(func() {
		web.CloseClientConnections()
		web.Close()
	})
	return web.URL
}

// startServer starts a server without a listener.
func startServer(t *testing.T, change func(*api.Config)) *api.Server {
	t.Helper()
	cfg := api.DefaultConfig()
	change(&cfg)
	pool, err := api.OpenPool(context.Background(), cfg)
	require.NoError(t, err)
	t.Cleanup(pool.Close)
	return startServerOn(t, cfg, pool)
}

// startKeptServer is startServer with connections that earlier scenarios may have used.
func startKeptServer(t *testing.T, database *dbtest.Database) *api.Server {
	t.Helper()
	cfg := api.DefaultConfig()
	cfg.DatabaseURL, cfg.PoolSize = database.DSN, 4
	poolConfig, err := api.PoolConfig(cfg)
	require.NoError(t, err)
	return startServerOn(t, cfg, database.KeptPool(t, poolConfig))
}

func startServerOn(t *testing.T, cfg api.Config, pool *pgxpool.Pool) *api.Server {
	t.Helper()
	server, err := api.New(cfg, pool, nil)
	require.NoError(t, err)
	server.Start(context.Background())
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
		defer cancel()
		require.NoError(t, server.Stop(ctx))
	})
	return server
}

// regentCommand returns the path of a current build of the command.
var regentCommand = testprogram.Build

// A toolChain runs the client of one language. It installs dependencies and builds the client
// once, recording an absent language in missing and a failed installation or build in broken.
type toolChain struct {
	dir          string   // of the client
	probe        []string // fails if the machine lacks the language
	fetch, build []string
	// If product is set, the build is repeated only if one of the files below the patterns in sources is newer.
	product         string
	sources         []string
	once            sync.Once
	missing, broken string
}

var (
	node = toolChain{dir: "ts", build: []string{"npm", "run", "--silent", "pretest"}, fetch: []string{tool("install/node"), "."},
		probe:   []string{"npm", "--version"},
		product: "build/integration/tasks.test.js", sources: []string{"src", "scenarios", "integration/*.ts", "tsconfig*.json", "package.json"}}
	python = toolChain{dir: "python", build: []string{pythonProgram, "-m", "compileall", "-q", "regent"}, fetch: []string{tool("install/python")},
		probe: []string{"python3", "-c", "import ensurepip, sys; assert sys.version_info >= (3, 15)"}} // venv needs ensurepip
	// pythonProgram is the virtual environment's interpreter. Python warns if its path is not absolute.
	pythonProgram = filepath.Join(root, ".cache", "python", "bin", "python")
)

// clientEnv returns the environment of a client program. It has no root certificates, which httpx would spend a fifth of
// a second loading for each client. Python may write bytecode, without which each program takes seconds to start.
func clientEnv(variables ...string) []string {
	return slices.Concat(os.Environ(), []string{"SSL_CERT_FILE=", "SSL_CERT_DIR=/nonexistent", "NODE_EXTRA_CA_CERTS=", "PYTHONDONTWRITEBYTECODE="}, variables)
}

// slowdownVariable gives the tests of other languages the factor of dbtest.Scaled.
func slowdownVariable() string {
	return fmt.Sprint("REGENT_TEST_SLOWDOWN=", dbtest.Scaled(time.Second).Seconds())
}

// tool returns the absolute path of a script in .tools.
func tool(name string) string { return filepath.Join(root, ".tools", name) }

// run runs a program in the client's directory and returns its output.
func (c *toolChain) run(t *testing.T, url, program string, args ...string) string {
	t.Helper()
	requireTools(t, c)
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Dir = c.dir
	cmd.Env = clientEnv("REGENT_URL="+url, slowdownVariable())
	cmd.WaitDelay = time.Minute // after the timeout, a process that the program has started may still hold the output open
	printed, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", printed)
	return string(printed)
}

// requireTools prepares toolchains, and ends the test if one is unavailable. That of Go is nil.
func requireTools(t *testing.T, chains ...*toolChain) {
	t.Helper()
	for _, c := range chains {
		if c == nil {
			continue
		}
		c.once.Do(c.prepare)
		require.Empty(t, c.broken)
		if c.missing != "" {
			prerequisite.Missing(t, "%s", c.missing)
		}
	}
}

// prepareLanguages is for a test whose subtests each require the toolchain of their language.
func prepareLanguages() {
	node.once.Do(node.prepare)
	python.once.Do(python.prepare)
}

func (c *toolChain) prepare() {
	if err := c.try(c.probe); err != nil {
		c.missing = err.Error()
		return
	}
	err := c.try(c.fetch)
	if err == nil && !c.isBuilt() {
		err = c.try(c.build)
	}
	if err != nil {
		c.broken = err.Error()
	}
}

func (c *toolChain) isBuilt() bool {
	product, err := os.Stat(filepath.Join(c.dir, c.product))
	if c.product == "" || err != nil {
		return false
	}
	for _, source := range c.sources {
		for _, path := range must(filepath.Glob(filepath.Join(c.dir, source))) {
			err = errors.Join(err, filepath.Walk(path, func(_ string, file os.FileInfo, err error) error {
				if err == nil && !file.ModTime().Before(product.ModTime()) {
					return errors.New("it is newer")
				}
				return err
			}))
		}
	}
	return err == nil
}

// try runs a command, and adds its output to an error.
func (c *toolChain) try(command []string) error {
	ctx, cancel := context.WithTimeout(context.Background(), 25*time.Minute) // a first download can take ten
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir = c.dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		return fmt.Errorf("%v: %w\n%s", command, err, out)
	}
	return nil
}

//test:slow
func TestTypeScriptClient(t *testing.T) {
	requireTools(t, &node)
	t.Parallel()
	node.run(t, serve(t), "npm", "test", "--ignore-scripts")
}

//test:slow
func TestQueenMQClient(t *testing.T) {
	requireTools(t, &python)
	t.Parallel()
	python.run(t, serve(t), pythonProgram, "test/queen_mq.py")
}
