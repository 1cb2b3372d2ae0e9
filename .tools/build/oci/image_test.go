package main

import (
	"archive/tar"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/moby/buildkit/frontend/dockerfile/instructions"
	"github.com/moby/buildkit/frontend/dockerfile/linter"
	"github.com/moby/buildkit/frontend/dockerfile/parser"
	"github.com/stretchr/testify/require"
)

func sample(t *testing.T) options {
	t.Helper()
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	require.NoError(t, err)
	return options{program: "main.go", zoneinfo: strings.TrimSpace(string(goroot)) + "/lib/time/zoneinfo.zip",
		arch: "arm64", version: "v1.2-3-gabc", output: filepath.Join(t.TempDir(), "image.tar")}
}

// load writes an archive and reads it in the format of "docker load".
func load(t *testing.T) v1.Image {
	t.Helper()
	o := sample(t)
	require.NoError(t, run(o))
	tag, err := name.NewTag("regent:" + o.version)
	require.NoError(t, err)
	image, err := tarball.ImageFromPath(o.output, &tag)
	require.NoError(t, err)
	return image
}

// files returns the owner of each path, and the contents of each file.
func files(t *testing.T, image v1.Image) (owners map[string]string, data map[string][]byte) {
	t.Helper()
	owners, data = map[string]string{}, map[string][]byte{}
	layers := mutate.Extract(image)
	defer layers.Close()
	for r := tar.NewReader(layers); ; {
		h, err := r.Next()
		if err == io.EOF {
			return owners, data
		}
		require.NoError(t, err)
		file := path.Join("/", h.Name)
		owners[file] = fmt.Sprintf("%d:%d", h.Uid, h.Gid)
		data[file], err = io.ReadAll(r)
		require.NoError(t, err)
	}
}

// dockerfile parses the Dockerfile with Docker's parser, and fails on the parser's warnings.
func dockerfile(t *testing.T) []instructions.Stage {
	t.Helper()
	file, err := os.Open("../../../docs/deploy/Dockerfile")
	require.NoError(t, err)
	defer file.Close()
	parsed, err := parser.Parse(file)
	require.NoError(t, err)
	require.Empty(t, parsed.Warnings)
	stages, _, err := instructions.Parse(parsed.AST, linter.New(&linter.Config{
		Warn: func(rule, _, _, message string, _ []parser.Range) { t.Errorf("%s: %s", rule, message) },
	}))
	require.NoError(t, err)
	return stages
}

func TestDockerfileDescribesTheSameImage(t *testing.T) {
	image, stages := load(t), dockerfile(t)
	owners, _ := files(t, image)
	last := stages[len(stages)-1]
	require.Equal(t, "scratch", last.BaseName)
	want := v1.Config{ExposedPorts: map[string]struct{}{}}
	for _, command := range last.Commands {
		switch c := command.(type) {
		case *instructions.CopyCommand:
			if c.Chown == "" {
				c.Chown = "0:0"
			}
			if c.DestPath != "/" {
				require.Equal(t, c.Chown, owners[c.DestPath], "owner of %s", c.DestPath)
			}
		case *instructions.EnvCommand:
			for _, pair := range c.Env {
				want.Env = append(want.Env, pair.String())
			}
		case *instructions.UserCommand:
			want.User = c.User
		case *instructions.ExposeCommand:
			for _, port := range c.Ports {
				want.ExposedPorts[port+"/tcp"] = struct{}{}
			}
		case *instructions.EntrypointCommand:
			require.False(t, c.PrependShell, "the image has no shell")
			want.Entrypoint = c.CmdLine
		case *instructions.CmdCommand:
			require.False(t, c.PrependShell, "the image has no shell")
			want.Cmd = c.CmdLine
		default:
			t.Errorf("make image has no equivalent of %s", command)
		}
	}
	config, err := image.ConfigFile()
	require.NoError(t, err)
	require.Equal(t, want, config.Config)
	require.Equal(t, "linux/arm64", config.Platform().String())
}

func TestDockerfileUsesTheGoVersionOfTheModule(t *testing.T) {
	module, err := os.ReadFile("../../../go.mod")
	require.NoError(t, err)
	version := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindSubmatch(module)[1]
	require.Equal(t, "golang:"+string(version), dockerfile(t)[0].BaseName)
}

func TestImageTrustsPublicAuthorities(t *testing.T) {
	_, data := files(t, load(t))
	var names []string
	for block, rest := pem.Decode(data["/etc/ssl/certs/ca-certificates.crt"]); block != nil; block, rest = pem.Decode(rest) {
		certificate, err := x509.ParseCertificate(block.Bytes)
		require.NoError(t, err)
		names = append(names, certificate.Subject.CommonName)
	}
	require.Subset(t, names, []string{"ISRG Root X1", "Amazon Root CA 1"})
}

func TestArchiveIsReproducible(t *testing.T) {
	var archives []string
	for range 2 {
		o := sample(t)
		require.NoError(t, run(o))
		archive, err := os.ReadFile(o.output)
		require.NoError(t, err)
		archives = append(archives, string(archive))
	}
	require.True(t, archives[0] == archives[1])
}

func TestVersionMustBeAValidTag(t *testing.T) {
	o := sample(t)
	o.version = "1.0+build"
	require.ErrorContains(t, run(o), `version "1.0+build" cannot be the tag`)
	require.NoFileExists(t, o.output)
}
