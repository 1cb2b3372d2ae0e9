package api_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Go silently leaves out a file whose name ends like stream_windows_test.go. All tests are meant to run on Linux.
func TestNoTestFileIsExcluded(t *testing.T) {
	t.Parallel()
	list := exec.Command("go", "list", "-find", "-f", `{{join .IgnoredGoFiles "\n"}}`, "../...")
	list.Env = append(os.Environ(), "GOOS=linux")
	out, err := list.Output()
	require.NoError(t, err)
	require.Contains(t, string(out), "_other.go")
	require.NotContains(t, string(out), "_test.go")
}

// checkedForms maps the helpers that return a refusal as their result to those that fail the test.
var checkedForms = map[string]string{
	"Get": "Do", "Post": "Do", "Send": "Do", "Ack": "Do", "Transact": "Do", "Replay": "Do", "Pop": "Take or PopNothing",
	"TryAckWith": "AckWith", "produce": "mustProduce",
}

// A test whose set-up is refused often passes, because nothing has happened that could go wrong.
func TestNoTestIgnoresAResponse(t *testing.T) {
	t.Parallel()
	files := token.NewFileSet()
	for _, pattern := range []string{"*_test.go", "internal/*/*_test.go", "internal/*/integration/*_test.go"} {
		names, err := filepath.Glob(pattern)
		require.NoError(t, err)
		require.NotEmpty(t, names)
		for _, name := range names {
			file, err := parser.ParseFile(files, name, nil, parser.SkipObjectResolution)
			require.NoError(t, err)
			if !slices.ContainsFunc(file.Imports, isAPITest) && filepath.Base(filepath.Dir(name)) != "integration" {
				continue
			}
			for node := range ast.Preorder(file) {
				if method := discardedCall(node); checkedForms[method] != "" {
					t.Errorf("%s: the result of %s is ignored; use %s", files.Position(node.Pos()), method, checkedForms[method])
				}
			}
		}
	}
}

// discardedCall returns the name of the method that a statement calls without using its result, or "".
func discardedCall(node ast.Node) string {
	statement, ok := node.(*ast.ExprStmt)
	if !ok {
		return ""
	}
	call, ok := statement.X.(*ast.CallExpr)
	if !ok || len(call.Args) == 1 && types.ExprString(call.Args[0]) == "t.Context()" { // a component's loop of the same name
		return ""
	}
	if method, ok := call.Fun.(*ast.SelectorExpr); ok && types.ExprString(method.X) != "huma" {
		return method.Sel.Name
	}
	return ""
}

func isAPITest(spec *ast.ImportSpec) bool { return strings.HasSuffix(spec.Path.Value, `/apitest"`) }
