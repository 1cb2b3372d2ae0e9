package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
)

// writeArchive writes an OCI image layout, which names the image regent:version, as one tar file.
func writeArchive(output, version string, image v1.Image) error {
	tag := "regent:" + version
	if _, err := name.NewTag(tag); err != nil {
		return fmt.Errorf("version %q cannot be the tag of an image: %w", version, err)
	}
	dir, err := os.MkdirTemp("", "regent-image-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := writeLayout(dir, tag, version, image); err != nil {
		return fmt.Errorf("write the image layout: %w", err)
	}
	entries, err := readFiles(os.DirFS(dir))
	if err != nil {
		return err
	}
	out, err := os.Create(output)
	if err != nil {
		return err
	}
	return errors.Join(writeTar(out, entries), out.Close())
}

func writeLayout(dir, tag, version string, image v1.Image) error {
	files, err := layout.Write(dir, empty.Index)
	if err != nil {
		return err
	}
	err = files.AppendImage(image, layout.WithAnnotations(map[string]string{
		"org.opencontainers.image.ref.name": version,
		"io.containerd.image.name":          "docker.io/library/" + tag, // what Docker means by a name without a registry
	}))
	if err != nil {
		return err
	}
	// Unless Docker stores its images in containerd, "docker load" reads manifest.json and not the OCI index.
	manifest, err := image.Manifest()
	if err != nil {
		return err
	}
	blob := func(d v1.Descriptor) string { return "blobs/" + d.Digest.Algorithm + "/" + d.Digest.Hex }
	docker := tarball.Descriptor{RepoTags: []string{tag}, Config: blob(manifest.Config)}
	for _, layer := range manifest.Layers {
		docker.Layers = append(docker.Layers, blob(layer))
	}
	text, err := json.Marshal(tarball.Manifest{docker})
	if err != nil {
		return err
	}
	return files.WriteFile("manifest.json", text, 0o644)
}

func readFiles(dir fs.FS) (entries []entry, err error) {
	err = fs.WalkDir(dir, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := fs.ReadFile(dir, path)
		entries = append(entries, entry{name: path, mode: 0o644, data: data})
		return err
	})
	return entries, err
}
