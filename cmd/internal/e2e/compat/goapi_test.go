package compat

import (
	"fmt"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const module = "regent.local/regent/"

// The test compares declarations itself, because apidiff reports every type that moved behind an alias as changed
// and does not compare its fields.
func TestGoAPIIsKept(t *testing.T) {
	t.Parallel()
	shown := manual(t)
	requireKept(t, `^\S*\.(\w+): (?:field (\w+)|method \(.*?\) (\w+))?`, func(r *tree) (items []string) {
		for _, pkg := range publicPackages(t, r) {
			// The manual has pages about these packages. Of the others, it shows only a few names, together with their package.
			isDocumented := strings.HasPrefix(pkg.Path(), module+"api/sdk/") || pkg.Name() == "regentserver"
			for _, name := range pkg.Scope().Names() {
				if token.IsExported(name) && (isDocumented || strings.Contains(shown, pkg.Name()+"."+name)) {
					for _, property := range describe(pkg.Scope().Lookup(name)) {
						items = append(items, pkg.Path()+"."+name+": "+strings.ReplaceAll(property, "interface{}", "any"))
					}
				}
			}
		}
		return items
	})
}

// publicPackages returns the packages of the root module and of the client's optional modules.
func publicPackages(t *testing.T, r *tree) (packages []*types.Package) {
	modules, err := filepath.Glob(r.path("api/sdk/go/*/go.mod"))
	require.NoError(t, err)
	var list string
	for _, file := range append(modules, r.path("go.mod")) {
		list += output(t, exec.Command("go", "-C", filepath.Dir(file), "list", "-export", "-f", "{{.Name}} {{.ImportPath}} {{.Export}}", "./..."))
	}
	for line := range strings.Lines(list) {
		fields := strings.SplitN(strings.TrimSpace(line), " ", 3)
		if len(fields) < 3 || fields[0] == "main" || strings.Contains(fields[1], "/internal/") {
			continue
		}
		open := func(string) (io.ReadCloser, error) { return os.Open(fields[2]) }
		pkg, err := importer.ForCompiler(token.NewFileSet(), "gc", open).Import(fields[1])
		require.NoError(t, err)
		packages = append(packages, pkg)
	}
	return packages
}

// describe lists what a program can depend on: a type's fields and methods, or the type and value of anything else.
func describe(object types.Object) (properties []string) {
	if c, ok := object.(*types.Const); ok && c.Name() != "Release" {
		return []string{typeString(c.Type()) + " = " + c.Val().ExactString()}
	}
	if _, ok := object.(*types.TypeName); !ok {
		return []string{fmt.Sprintf("%T %s", object, typeString(object.Type()))}
	}
	switch underlying := object.Type().Underlying().(type) {
	case *types.Struct:
		properties = append(properties, "struct")
		for field := range underlying.Fields() {
			if field.Exported() {
				properties = append(properties, "field "+field.Name()+" "+typeString(field.Type()))
			}
		}
	case *types.Interface:
		properties = append(properties, "interface")
	default:
		properties = append(properties, typeString(underlying))
	}
	for _, receiver := range []types.Type{object.Type(), types.NewPointer(object.Type())} {
		for method := range types.NewMethodSet(receiver).Methods() {
			if method.Obj().Exported() {
				properties = append(properties, fmt.Sprintf("method (%s) %s %s", typeString(receiver), method.Obj().Name(), typeString(method.Type())))
			}
		}
	}
	return properties
}

var parameterName = regexp.MustCompile(`(\(|, )\w+ `)

// typeString omits parameter names and this module's package paths, neither of which affects callers.
func typeString(t types.Type) string {
	return parameterName.ReplaceAllString(types.TypeString(t, func(pkg *types.Package) string {
		if strings.HasPrefix(pkg.Path(), module) {
			return ""
		}
		return pkg.Path()
	}), "$1")
}
