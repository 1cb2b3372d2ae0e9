package migrate

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/overlay"
)

// extensionServer is a server on which a test can install extension files.
type extensionServer struct {
	testDB
	overlay.Server
}

func startExtensionServer(t *testing.T) *extensionServer {
	t.Helper()
	s := overlay.Start(t, openConn(t, serverDSN))
	return &extensionServer{testDB{dsn: s.DSN, conn: openConn(t, s.DSN)}, s}
}

// publish makes src the newest version in the extension folder, after removing
// the one before: an update needs no script of the version that it leaves.
func (o *extensionServer) publish(t *testing.T, src source, published ...extensionVersion) {
	t.Helper()
	old, err := filepath.Glob(filepath.Join(o.ExtensionDir, "regent*"))
	require.NoError(t, err)
	for _, name := range old {
		require.NoError(t, os.Remove(name))
	}
	require.NoError(t, writeExtension(o.ExtensionDir, src, published))
}

// database makes an empty database on the server.
func (o *extensionServer) database(t *testing.T, name string) testDB {
	t.Helper()
	execSQL(t, o.conn, `CREATE DATABASE `+name+` TEMPLATE template0`)
	dsn := withDatabase(t, o.dsn, name, "", "")
	return testDB{dsn: dsn, conn: openConn(t, dsn)}
}

// changed is the built-in source with other files: an empty text removes one,
// and names without a slash are migrations.
func changed(t *testing.T, release int, files map[string]string) source {
	t.Helper()
	src, err := builtin()
	require.NoError(t, err)
	all := map[string]string{}
	for _, fsys := range []fs.FS{src.migrations, src.functions} {
		read, err := readFiles(fsys)
		require.NoError(t, err)
		for _, f := range read {
			all[f.path] = f.text
		}
	}
	for name, text := range files {
		if all[name] = text; text == "" {
			delete(all, name)
		}
	}
	return newSource(release, all)
}
