package cli

import (
	"cmp"
	"fmt"
	"runtime"
	"runtime/debug"

	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/cmd/internal/term"
)

// Version and Commit identify the build. Package main sets them before calling Run.
var Version, Commit string

const unknownCommit = "unknown"

type buildInfo struct {
	Version  string `json:"version"`
	Commit   string `json:"commit"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

// build returns the linker's values, or else the version of the release and the commit that the Go toolchain recorded.
func build() buildInfo {
	b := buildInfo{Version: Version, Commit: Commit, Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				b.Commit = cmp.Or(b.Commit, s.Value[:min(12, len(s.Value))])
			}
		}
	}
	b.Version = cmp.Or(b.Version, api.DefaultConfig().Version)
	b.Commit = cmp.Or(b.Commit, unknownCommit)
	return b
}

// identify makes a server show this build.
func (b buildInfo) identify(cfg *api.Config) {
	cfg.Version = b.Version
	if b.Commit != unknownCommit {
		cfg.Commit = b.Commit
	}
}

// String is the build in one line.
func (b buildInfo) String() string {
	return fmt.Sprintf("regent %s (commit %s, %s, %s)", b.Version, b.Commit, b.Go, b.Platform)
}

func newVersionCmd() *cobra.Command {
	var format term.Format
	cmd := &cobra.Command{
		Use:   "version",
		Short: "Print the version of this binary",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			b := build()
			return format.Print(cmd, b, func() term.Table { return term.Lines(b.String()) })
		},
	}
	format.AddFlag(cmd)
	return cmd
}
