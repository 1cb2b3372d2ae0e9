package main

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"encoding/pem"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// user is the id of the user and the group that run the program. It is a number, because Kubernetes cannot check a
// name against runAsNonRoot.
const user = 65532

// entry is a file, or a directory if its name ends in a slash.
type entry struct {
	name  string
	mode  int64
	owner int
	data  []byte
}

// newImage returns an image with one layer on an empty base.
func newImage(o options) (v1.Image, error) {
	entries, err := contents(o)
	if err != nil {
		return nil, err
	}
	var files bytes.Buffer
	if err := writeTar(&files, entries); err != nil {
		return nil, err
	}
	layer, err := tarball.LayerFromOpener(
		func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(files.Bytes())), nil },
		tarball.WithMediaType(types.OCILayer), tarball.WithCompressionLevel(6), tarball.WithCompressedCaching)
	if err != nil {
		return nil, fmt.Errorf("compress the layer: %w", err)
	}
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	base, err = mutate.ConfigFile(base, &v1.ConfigFile{
		OS: "linux", Architecture: o.arch, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Env:          []string{"PATH=/usr/local/bin", "QUEEN_BIND_ADDR=0.0.0.0"},
			User:         fmt.Sprintf("%d:%d", user, user),
			ExposedPorts: map[string]struct{}{"6632/tcp": {}, "9092/tcp": {}},
			Entrypoint:   []string{"regent"},
			Cmd:          []string{"serve"},
		},
	})
	if err != nil {
		return nil, fmt.Errorf("configure the image: %w", err)
	}
	return mutate.AppendLayers(base, layer)
}

func contents(o options) ([]entry, error) {
	program, err := os.ReadFile(o.program)
	if err != nil {
		return nil, err
	}
	zones, err := timeZones(o.zoneinfo)
	if err != nil {
		return nil, fmt.Errorf("read the time zones in %s: %w", o.zoneinfo, err)
	}
	return append(zones,
		entry{name: "etc/ssl/certs/ca-certificates.crt", mode: 0o644, data: certificates()},
		entry{name: "tmp/", mode: 0o1777},
		entry{name: "usr/local/bin/regent", mode: 0o755, data: program},
		entry{name: "var/lib/regent/", mode: 0o755, owner: user},
	), nil
}

// certificates returns Mozilla's root certificates. The building machine's own file could include private ones.
func certificates() []byte {
	var out []byte
	for root := range bundle.Roots() {
		if root.Constraint == nil { // A PEM file cannot limit the trust in a certificate.
			out = append(out, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return out
}

func timeZones(archive string) ([]entry, error) {
	zones, err := zip.OpenReader(archive)
	if err != nil {
		return nil, err
	}
	defer zones.Close()
	var entries []entry
	for _, zone := range zones.File {
		data, err := fs.ReadFile(zones, zone.Name)
		if err != nil {
			return nil, err
		}
		entries = append(entries, entry{name: "usr/share/zoneinfo/" + zone.Name, mode: 0o644, data: data})
	}
	return entries, nil
}

// writeTar writes the entries without times, each after those of its parent directories that are still missing.
func writeTar(w io.Writer, entries []entry) error {
	out := tar.NewWriter(w)
	written := map[string]bool{".": true}
	var write func(entry) error
	write = func(e entry) error {
		name := path.Clean(e.name)
		if parent := path.Dir(name); !written[parent] {
			if err := write(entry{name: parent + "/", mode: 0o755}); err != nil {
				return err
			}
		}
		written[name] = true
		header := tar.Header{Name: e.name, Mode: e.mode, Uid: e.owner, Gid: e.owner, Size: int64(len(e.data))}
		if err := out.WriteHeader(&header); err != nil {
			return err
		}
		_, err := out.Write(e.data)
		return err
	}
	for _, e := range entries {
		if err := write(e); err != nil {
			return fmt.Errorf("write %s: %w", e.name, err)
		}
	}
	return out.Close()
}
