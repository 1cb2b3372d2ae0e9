package s3sink

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"
)

// folder is a store in a local directory.
type folder string

// uploadDir holds the files that are being written, outside the paths that readers search.
const uploadDir = ".uploads"

func (f folder) put(_ context.Context, key string, c content) error {
	if err := f.create(key, c); err != nil {
		return fmt.Errorf("write to REGENT_SINK_DIR: %w", err)
	}
	return nil
}

// create publishes a complete file with a hard link, which unlike a rename fails if the name is taken.
func (f folder) create(key string, c content) error {
	name, err := f.path(key)
	if err != nil {
		return err
	}
	uploads := filepath.Join(string(f), uploadDir)
	for _, dir := range []string{uploads, filepath.Dir(name)} {
		if err := os.MkdirAll(dir, 0o750); err != nil {
			return err
		}
	}
	removeAbandoned(uploads)
	temp, err := os.OpenFile(filepath.Join(uploads, rand.Text()+".regent"), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o640)
	if err != nil {
		return err
	}
	defer os.Remove(temp.Name())
	_, err = io.Copy(temp, c)
	if err = errors.Join(err, temp.Sync(), temp.Close()); err != nil {
		return err
	}
	if err = os.Link(temp.Name(), name); errors.Is(err, fs.ErrExist) {
		err = errExists
	}
	if syncErr := f.syncParents(key); syncErr != nil {
		return syncErr
	}
	return err
}

// syncParents makes the name of a file durable.
func (f folder) syncParents(key string) error {
	for key != "." {
		key = path.Dir(key)
		dir, err := os.Open(filepath.Join(string(f), key))
		if err != nil {
			return err
		}
		if err := errors.Join(dir.Sync(), dir.Close()); err != nil {
			return err
		}
	}
	return nil
}

// removeAbandoned deletes the partial files of crashed servers. Any that remain are tried again at the next upload.
func removeAbandoned(dir string) {
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && path.Ext(entry.Name()) == ".regent" && time.Since(info.ModTime()) > time.Hour {
			_ = os.Remove(filepath.Join(dir, entry.Name()))
		}
	}
}

func (f folder) get(ctx context.Context, key string, w io.Writer) error {
	name, err := f.path(key)
	if err = errors.Join(err, ctx.Err()); err != nil {
		return err
	}
	file, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return errMissing
	} else if err != nil {
		return err
	}
	defer file.Close()
	// The writer may have crashed before it did this. It can fail on a read-only copy, which does not need it.
	_ = f.syncParents(key)
	_, err = io.Copy(w, file)
	return err
}

// list skips hidden files, which file managers add.
func (f folder) list(_ context.Context, prefix string) (keys []string, err error) {
	err = fs.WalkDir(os.DirFS(string(f)), path.Dir(prefix), func(key string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err == nil && !entry.IsDir() && strings.HasPrefix(key, prefix) && !strings.HasPrefix(entry.Name(), ".") {
			keys = append(keys, key)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list %s: %w", string(f), err)
	}
	return keys, nil
}

func (f folder) path(key string) (string, error) {
	if !fs.ValidPath(key) {
		return "", fmt.Errorf("%q is not a path inside the archive", key)
	}
	return filepath.Join(string(f), key), nil
}

func (folder) close() {}
