package integration

import (
	"encoding/json"
	"fmt"
	"go/scanner"
	"go/token"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	workerStarts     = "<the worker starts>" // printed before the test's call of work
	defaultURL       = "http://127.0.0.1:6632"
	quotedDefaultURL = `"` + defaultURL + `"`
)

// exampleBuilders check the types of all examples of a language at once, and return the command that runs each.
var exampleBuilders = map[string]func(*testing.T, []*example) func(*example) []string{
	"python": buildPythonExamples, "ts": buildTypeScriptExamples, "go": buildGoExamples,
}

func requireSuccess(t *testing.T, cmd *exec.Cmd) {
	t.Helper()
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
}

func writeFile(t *testing.T, dir, name, text string) string {
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	return filepath.Join(dir, name)
}

func camelCase(name string) string {
	return regexp.MustCompile(`_\w`).ReplaceAllStringFunc(name, func(s string) string { return strings.ToUpper(s[1:]) })
}

const createsClient = `Regent(\.embed|\.start)?\(|const regent\b|def regent\(`

// arguments returns the stub's results in a language that spells no result and an error as given.
func (s stub) arguments(nothing, failure string) string {
	return strings.NewReplacer(" ok,", nothing+",", " error,", failure+",").Replace(" " + strings.Join(s.results, ", ") + ",")
}

const pythonPrelude = `import os, sys, threading, typing
def print(*args: object, **_: object) -> None:  # in one write, so that threads cannot mix their lines
    sys.stdout.write(" ".join(map(str, args)) + "\n")
def _stub(name: str, *results: object) -> typing.Callable[..., typing.Any]:
    left = list(results)
    def call(*args: object) -> object:
        print(name, *args)
        if isinstance(result := left.pop(0) if left else results[-1], Exception):
            raise result
        return result
    return call
`

const typeScriptPrelude = `export {};
const stub = (name: string, ...results: unknown[]) => async (...args: unknown[]): Promise<any> => {
  console.log([name, ...args].join(' '));
  const result = results.length > 1 ? results.shift() : results[0];
  if (result instanceof Error) throw result;
  return result;
};
`

func buildPythonExamples(t *testing.T, examples []*example) func(*example) []string {
	requireTools(t, &python)
	dir, interpreter := t.TempDir(), pythonProgram
	for _, e := range examples {
		source := pythonPrelude
		for _, s := range e.stubs {
			source += fmt.Sprintf("%[1]s = _stub(%[1]q, %s)\n", s.name, s.arguments("None", "ConnectionError('connection refused')"))
		}
		if !e.has(createsClient) {
			source += "from regent import Regent\nregent = Regent(os.environ['REGENT_URL'])\n"
		}
		for _, b := range e.blocks {
			if source += b.code; b.work {
				source += fmt.Sprintf("print(%q)\nthreading.Thread(target=lambda: regent.work(no_signals=True)).start()\n", workerStarts)
			}
		}
		if e.needsWorker() && e.has("AsyncRegent") {
			source += fmt.Sprintf("print(%q)\nimport asyncio\nasyncio.run(regent.work())\n", workerStarts)
		} else if e.needsWorker() {
			source += fmt.Sprintf("print(%q)\nregent.work()\n", workerStarts)
		}
		writeFile(t, dir, e.name+".py", strings.ReplaceAll(source, quotedDefaultURL, `os.environ["REGENT_URL"]`))
	}
	mypy := filepath.Join(filepath.Dir(interpreter), "mypy")
	if _, err := os.Stat(mypy); err != nil {
		pin := regexp.MustCompile(`mypy==\S+`).Find(must(os.ReadFile(tool("lint/clients"))))
		requireSuccess(t, exec.CommandContext(t.Context(), tool("install/python"), string(pin)))
	}
	cache := filepath.Join(strings.TrimSpace(string(must(exec.Command(tool("install/shared-cache")).Output()))), "sdk-lint", "mypy-manual")
	check := exec.CommandContext(t.Context(), mypy, "--pretty", "--check-untyped-defs", "--allow-redefinition", "--follow-imports=silent",
		"--disable-error-code=import-untyped", "--cache-dir", cache, dir)
	check.Dir = python.dir // where mypy finds the client
	requireSuccess(t, check)
	return func(e *example) []string {
		if e.has(`def test_`) {
			return []string{interpreter, "-m", "pytest", "-qs", "-p", "no:cacheprovider", filepath.Join(dir, e.name+".py")}
		}
		return []string{interpreter, "-u", filepath.Join(dir, e.name+".py")}
	}
}

func buildTypeScriptExamples(t *testing.T, examples []*example) func(*example) []string {
	requireTools(t, &node, &nodePackages)
	dir := must(filepath.Abs(must(os.MkdirTemp(nodePackages.dir, "manual-")))) // below the libraries that examples import
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(t, os.Mkdir(filepath.Join(dir, "node_modules"), 0o700))
	require.NoError(t, os.Symlink("../../..", filepath.Join(dir, "node_modules", "regent-client")))
	importLine, export := regexp.MustCompile(`(?m)^import .*\n`), regexp.MustCompile(`(?m)^export `)
	for _, e := range examples {
		imports, source := importLine.FindAllString(e.code(true), -1), typeScriptPrelude
		for _, s := range e.stubs {
			source += fmt.Sprintf("const %s = stub(%q, %s);\n", camelCase(s.name), s.name, s.arguments("undefined", "new Error('connection refused')"))
		}
		if !e.has(createsClient) {
			source += "const regent = new (await import('regent-client')).Regent(process.env.REGENT_URL!);\n"
		}
		for _, b := range e.blocks {
			if source += "{\n" + export.ReplaceAllString(importLine.ReplaceAllString(b.code, ""), ""); b.work {
				source += fmt.Sprintf("console.log(%q);\nvoid regent.work({ noSignals: true });\n", workerStarts)
			}
		}
		if e.needsWorker() {
			source += fmt.Sprintf("console.log(%q);\nawait regent.work();\n", workerStarts)
		}
		slices.Sort(imports)
		source = strings.Join(slices.Compact(imports), "") + source + strings.Repeat("}", len(e.blocks))
		writeFile(t, dir, e.name+".ts", strings.ReplaceAll(source, "'"+defaultURL+"'", "process.env.REGENT_URL!"))
	}
	writeFile(t, dir, "tsconfig.json", `{"extends": "../tsconfig.json", "include": ["*.ts"],
		"compilerOptions": {"rootDir": ".", "outDir": "build", "lib": ["es2023", "esnext.disposable", "dom"]}}`)
	requireSuccess(t, exec.CommandContext(t.Context(), filepath.Join(node.dir, "node_modules/.bin/tsc"), "--pretty", "-p", dir))
	return func(e *example) []string { return []string{"node", filepath.Join(dir, "build", e.name+".js")} }
}

// buildGoExamples links all examples into one program, whose argument selects one. Their packages exist only in an overlay.
func buildGoExamples(t *testing.T, examples []*example) func(*example) []string {
	dir, virtual := t.TempDir(), must(filepath.Abs("internal/manual"))
	files, imports, calls := map[string]string{}, "", ""
	for _, e := range examples {
		files[filepath.Join(virtual, e.name, "example.go")] = writeFile(t, dir, e.name+".go.txt", goSource(e))
		imports += fmt.Sprintf("import %q\n", "regent.local/regent/api/sdk/internal/manual/"+e.name)
		calls += fmt.Sprintf("%[1]q: %[1]s.Main,\n", e.name)
	}
	files[filepath.Join(virtual, "main.go")] = writeFile(t, dir, "main.go",
		"package main\nimport \"os\"\n"+imports+"func main() { map[string]func(){\n"+calls+"}[os.Args[1]]() }\n")
	overlay := writeFile(t, dir, "overlay.json", string(must(json.Marshal(map[string]any{"Replace": files}))))
	program := filepath.Join(dir, "examples")
	requireSuccess(t, exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-overlay", overlay, "-o", program, virtual))
	return func(e *example) []string { return []string{program, e.name} }
}

// goImports are the packages that a Go example can use without importing them, besides the client.
var goImports = strings.Fields(`bytes cmp context database/sql encoding/json errors fmt io iter log log/slog maps net net/http os os/exec
	os/signal slices strconv strings sync sync/atomic syscall testing time github.com/jackc/pgx/v5/pgxpool github.com/stretchr/testify/require
	regent.local/regent/api/regentserver regent.local/regent/api/sdk/go/rest regent.local/regent/api/sdk/go/regenttest`)

const goMain = `
func Main() {
	client, err := regent.New(os.Getenv("REGENT_URL"))
	if err != nil { log.Fatal(err) }
	pool, err := pgxpool.New(context.Background(), os.Getenv("DATABASE_URL"))
	if err != nil { log.Fatal(err) }
	if err := runStatements(context.Background(), client, pool); err != nil { log.Fatal(err) }
}
func stubWithResult[T any](name string, results ...any) func(...any) (T, error) {
	var calls atomic.Int32
	return func(args ...any) (T, error) {
		args = slices.DeleteFunc(args, func(arg any) bool { _, is := arg.(context.Context); return is })
		fmt.Println(append([]any{name}, args...)...)
		result := results[min(int(calls.Add(1)), len(results))-1]
		value, _ := result.(T)
		err, _ := result.(error)
		return value, err
	}
}
func stub(name string, results ...any) func(...any) error {
	call := stubWithResult[any](name, results...)
	return func(args ...any) error { _, err := call(args...); return err }
}
`

func goSource(e *example) string {
	if program, complete := strings.CutPrefix(e.code(true), "package main\n"); complete {
		program = strings.ReplaceAll(program, quotedDefaultURL, `environment.Getenv("REGENT_URL")`)
		return "package " + e.name + "\nimport environment \"os\"\n" + program + "var _ = environment.Args\nfunc Main() { main() }\n"
	}
	var imports, declarations, statements, tasks, tests string
	scopes := 0
	for _, s := range e.stubs {
		constructor := "stub"
		if last := s.results[len(s.results)-1]; last[0] == '"' {
			constructor = "stubWithResult[string]"
		} else if last != "ok" && last != "error" {
			constructor = "stubWithResult[int]"
		}
		declarations += fmt.Sprintf("var %s = %s(%q, %s)\n", camelCase(s.name), constructor, s.name, s.arguments("nil", `errors.New("connection refused")`))
	}
	for _, b := range e.blocks {
		if b.work {
			statements += fmt.Sprintf("fmt.Println(%q)\ngo func() { _ = regent.Work(ctx, client, %s); os.Exit(0) }()\n", workerStarts, tasks)
		}
		for offset, code := range goStatements(b.code) {
			located := fmt.Sprintf("\n//line /%s.md:%d\n%s\n", e.page, b.line+strings.Count(b.code[:offset], "\n"), code)
			for _, m := range regexp.MustCompile(`(?m)^(?:var |\t)?(\w+) +:?= (?:regent\.N|n)ewTask`).FindAllStringSubmatch(code, -1) {
				if !strings.HasPrefix(code, "func ") && !strings.HasSuffix(code, ", nil)") {
					tasks += m[1] + ", "
				}
			}
			if m := regexp.MustCompile(`^func (Test\w+)`).FindStringSubmatch(code); m != nil {
				tests += fmt.Sprintf("{Name: %[1]q, F: %[1]s}, ", m[1])
			}
			assignment := regexp.MustCompile(`^([\w, ]+) (:?=) `).FindStringSubmatch(code)
			switch first, _, _ := strings.Cut(code, " "); {
			case first == "import":
				imports += code + "\n"
			case slices.Contains([]string{"type", "func", "var", "const"}, first):
				declarations += located
			case assignment == nil || first == "for" || first == "if" || first == "switch":
				statements += located
			default:
				if assignment[2] == ":=" { // a later block may declare the same name
					statements, scopes = statements+"{", scopes+1
				}
				statements += located
				for name := range strings.SplitSeq(assignment[1], ", ") {
					if name == "err" {
						statements += "if err != nil { return err }\n"
					} else if name != "_" {
						statements += "_ = " + name + "\n"
					}
				}
			}
		}
	}
	if e.needsWorker() {
		statements += fmt.Sprintf("fmt.Println(%q)\nerr = regent.Work(ctx, client, %s)\n", workerStarts, tasks)
	} else if e.worksInBackground() {
		statements += "select {}\n"
	} else if tests != "" {
		statements += "testing.Main(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{" + tests + "}, nil, nil)\n"
	}
	source := goMain + declarations + "func runStatements(ctx context.Context, client *regent.Client, pool *pgxpool.Pool) (err error) {\n" +
		statements + "return err\n" + strings.Repeat("}", scopes+1) + "\n"
	source = strings.ReplaceAll(source, quotedDefaultURL, `os.Getenv("REGENT_URL")`)
	for _, p := range append(goImports, "github.com/jackc/pgx/v5") {
		if regexp.MustCompile(`[^\w.]`+path.Base(strings.TrimSuffix(p, "/v5"))+`\.[A-Z]`).MatchString(source) && !strings.Contains(imports, `"`+p+`"`) {
			imports += fmt.Sprintf("import %q\n", p)
		}
	}
	return "package " + e.name + "\nimport regent \"regent.local/regent/api/sdk/go\"\n" + imports + source
}

// goStatements yields the outermost statements and declarations of some code, each with its offset.
func goStatements(code string) func(func(int, string) bool) {
	return func(yield func(int, string) bool) {
		var s scanner.Scanner
		file := token.NewFileSet().AddFile("", -1, len(code))
		s.Init(file, []byte(code), nil, 0)
		for start, depth := -1, 0; ; {
			at, kind, text := s.Scan()
			if start < 0 {
				start = file.Offset(at)
			}
			switch kind {
			case token.EOF:
				return
			case token.LPAREN, token.LBRACE, token.LBRACK:
				depth++
			case token.RPAREN, token.RBRACE, token.RBRACK:
				depth--
			case token.SEMICOLON:
				if depth == 0 && text == "\n" {
					if !yield(start, code[start:file.Offset(at)]) {
						return
					}
					start = -1
				}
			}
		}
	}
}
