package main

import (
	"context"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"
)

// output returns the path of a package's test program or log. The folders are those of the source.
func (o options) output(p testPackage, extension string) string {
	if o.race {
		return filepath.Join(".cache", "race-tests", p.dir+extension)
	}
	return filepath.Join(".cache", "tests", p.dir+extension)
}

// build compiles each module with one command, because concurrent commands would all compile the packages that they
// share. It then links with one command for each parent folder, within which the programs' names differ. Go leaves a
// program alone if it is current.
func build(ctx context.Context, o options, packages []testPackage) error {
	root, err := os.Getwd()
	if err != nil {
		return err
	}
	type target struct{ module, output string }
	modules, targets := map[string][]string{}, map[target][]string{}
	for _, p := range packages {
		source, t := filepath.Join(root, p.dir), target{p.module, filepath.Join(root, filepath.Dir(o.output(p, ".test")))}
		modules[p.module], targets[t] = append(modules[p.module], source), append(targets[t], source)
	}
	goCommand := func(module string, sources []string, arguments ...string) error {
		cmd := exec.CommandContext(ctx, goProgram, slices.Concat(arguments, []string{fmt.Sprint("-race=", o.race), "-buildvcs=false"}, sources)...)
		cmd.Dir, cmd.Stderr = module, os.Stderr
		if err := cmd.Run(); err != nil {
			return fmt.Errorf("build the tests: %w", err)
		}
		return nil
	}
	for _, module := range slices.Sorted(maps.Keys(modules)) {
		if err := goCommand(module, modules[module], "list", "-test", "-export"); err != nil {
			return err
		}
	}
	var links errgroup.Group
	links.SetLimit(runtime.GOMAXPROCS(0))
	for t, sources := range targets {
		// Without debugging information, linking takes half as long.
		links.Go(func() error {
			return goCommand(t.module, sources, "test", "-c", "-vet=off", "-ldflags=-s -w", "-o", t.output+"/")
		})
	}
	return links.Wait()
}
