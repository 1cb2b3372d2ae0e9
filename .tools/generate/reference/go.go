//go:build ignore

// This program prints the documentation of the Go packages in the given directories as Markdown. It uses the packages
// behind "go doc", which has no such output.
package main

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/doc"
	"go/doc/comment"
	"go/format"
	"go/parser"
	"go/printer"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// page prints one package. A heading begins with the name of the package or of the method's type, to make its anchor unique.
type page struct {
	*doc.Package
	files *token.FileSet
}

func main() {
	var pages []page
	for _, dir := range os.Args[1:] {
		pages = append(pages, load(dir))
	}
	for _, p := range pages {
		fmt.Printf("- %s: %s\n", link("Package "+p.Name, "package "+p.Name), p.Synopsis(p.Doc))
	}
	for _, p := range pages {
		p.print()
	}
}

func load(dir string) page {
	p := page{files: token.NewFileSet()}
	var files []*ast.File
	for _, path := range must(filepath.Glob(dir + "/*.go")) {
		if !strings.HasSuffix(path, "_test.go") {
			files = append(files, must(parser.ParseFile(p.files, path, nil, parser.ParseComments)))
		}
	}
	p.Package = must(doc.NewFromFiles(p.files, files, "regent.local/regent/"+filepath.Clean(dir)))
	return p
}

func (p page) print() {
	fmt.Printf("\n## Package %s\n\n```go\nimport %q\n```\n", p.Name, p.ImportPath)
	p.text(p.Doc)
	var functions, types []string
	for _, f := range p.Funcs {
		functions = append(functions, link(f.Name, p.Name+"."+f.Name))
	}
	for _, t := range p.Types {
		types = append(types, link(t.Name, p.Name+"."+t.Name))
	}
	index("Functions", functions)
	index("Types", types)
	if len(p.Consts)+len(p.Vars) > 0 {
		fmt.Printf("\n### Constants and variables of %s\n", p.Name)
		p.values(p.Consts, p.Vars)
	}
	p.functions("### "+p.Name, p.Funcs)
	for _, t := range p.Types {
		fmt.Printf("\n### %s.%s\n", p.Name, t.Name)
		p.declaration(t.Decl, t.Doc)
		p.values(t.Consts, t.Vars)
		p.functions("#### "+p.Name, t.Funcs)
		p.functions("#### "+t.Name, t.Methods)
	}
}

func (p page) values(constants, variables []*doc.Value) {
	for _, v := range append(constants, variables...) {
		p.declaration(v.Decl, v.Doc)
	}
}

func (p page) functions(prefix string, functions []*doc.Func) {
	for _, f := range functions {
		fmt.Printf("\n%s.%s\n", prefix, f.Name)
		p.declaration(f.Decl, f.Doc)
	}
}

func (p page) declaration(node ast.Decl, text string) {
	var source bytes.Buffer
	if err := printer.Fprint(&source, p.files, node); err != nil {
		log.Fatal(err)
	}
	fmt.Printf("\n```go\n%s\n```\n", must(format.Source(source.Bytes())))
	p.text(text)
}

func (p page) text(text string) {
	markdown := p.Printer()
	markdown.HeadingID = func(*comment.Heading) string { return "" }
	markdown.DocLinkURL = func(l *comment.DocLink) string {
		if l.ImportPath != "" {
			return l.DefaultURL("https://pkg.go.dev")
		}
		if slices.ContainsFunc(slices.Concat(p.Consts, p.Vars), func(v *doc.Value) bool { return l.Recv == "" && slices.Contains(v.Names, l.Name) }) {
			return anchor("Constants and variables of " + p.Name) // they have no headings of their own
		}
		return anchor(cmp.Or(l.Recv, p.Name) + l.Name)
	}
	if text != "" {
		fmt.Printf("\n%s", markdown.Markdown(p.Parser().Parse(text)))
	}
}

func index(title string, links []string) {
	if len(links) > 0 {
		fmt.Printf("\n%s: %s\n", title, strings.Join(links, ", "))
	}
}

func link(text, heading string) string { return "[" + text + "](" + anchor(heading) + ")" }

func anchor(heading string) string {
	return "#" + strings.NewReplacer(".", "", " ", "-").Replace(strings.ToLower(heading))
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
