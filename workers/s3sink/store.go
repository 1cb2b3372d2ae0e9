package s3sink

import (
	"bytes"
	"context"
	"crypto/md5"
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
)

var (
	// ErrDenied matches errors caused by wrong credentials or missing permissions.
	ErrDenied = errors.New("access to the bucket was denied")
	// ErrUnavailable matches errors of a bucket that kept failing in a way that may pass.
	ErrUnavailable = errors.New("the bucket is unavailable")

	errExists  = errors.New("the object already exists")
	errMissing = errors.New("the object is missing")
	// errUnreadable marks an object that exists, but that the bucket serves to no one in its present state.
	errUnreadable = errors.New("unavailable")
)

// store holds immutable objects.
type store interface {
	// put creates an object atomically and durably, or returns errExists.
	put(ctx context.Context, key string, c content) error
	// get copies an object to w, or returns errMissing or errUnreadable.
	get(ctx context.Context, key string, w io.Writer) error
	// list returns the keys that begin with prefix.
	list(ctx context.Context, prefix string) ([]string, error)
	close()
}

func openStore(d Destination, p patience) (store, error) {
	if d.Dir != "" {
		return folder(d.Dir), nil
	}
	return openBucket(d, p)
}

// probe checks that a store is writable and never overwrites an object.
func probe(ctx context.Context, s store, prefix string) error {
	for range 2 {
		err := s.put(ctx, prefix+"/_queen/~probe", contentOf([]byte("Regent checks conditional writes with this object.\n")))
		if errors.Is(err, errExists) {
			return nil
		} else if err != nil {
			return err
		}
	}
	return errors.New("the server at QUEEN_S3_ENDPOINT ignores If-None-Match, so it could overwrite archived messages")
}

// content is the body of an object, with its checksums.
type content struct {
	*io.SectionReader
	md5, sha256 []byte
}

func contentOf(data []byte) content {
	m, s := md5.Sum(data), sha256.Sum256(data)
	return content{io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data))), m[:], s[:]}
}

// tempFile holds an object on disk. It is unlinked, so a crash leaves nothing behind.
type tempFile struct {
	file        *os.File
	size        int64
	md5, sha256 hash.Hash
}

func newTempFile() (*tempFile, error) {
	file, err := os.CreateTemp("", "regent-sink-")
	if err != nil {
		return nil, fmt.Errorf("create a temporary file (TMPDIR): %w", err)
	}
	if err := os.Remove(file.Name()); err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return &tempFile{file: file, md5: md5.New(), sha256: sha256.New()}, nil
}

func (t *tempFile) Write(p []byte) (int, error) {
	n, err := io.MultiWriter(t.file, t.md5, t.sha256).Write(p)
	t.size += int64(n)
	return n, err
}

func (t *tempFile) content() content {
	return content{io.NewSectionReader(t.file, 0, t.size), t.md5.Sum(nil), t.sha256.Sum(nil)}
}

func (t *tempFile) close() { _ = t.file.Close() }

// download copies an object to a temporary file and calls use with it.
func download(ctx context.Context, s store, key string, use func(content) error) error {
	file, err := newTempFile()
	if err != nil {
		return err
	}
	defer file.close()
	if err := s.get(ctx, key, file); err != nil {
		return err
	}
	return use(file.content())
}
