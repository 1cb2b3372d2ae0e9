package benchkit

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Fixture is the initial contents of a run's database. For a Take workload it includes the Options.Preload messages.
type Fixture struct {
	// Fill writes the contents to an empty database, and closes its connections.
	Fill func(ctx context.Context, dsn string) error
	// Key, unless empty, identifies the contents. They are then kept in a template database that later runs with the
	// same key copy. Nothing drops the template, so set a key only on a temporary server.
	Key string
}

const (
	emptyTemplate   = "template1"
	unknownDatabase = "3D000" // SQLSTATE
)

// newDatabase creates a database with the fixture's contents on the server of dsn. A nil fixture is empty.
func (f *Fixture) newDatabase(ctx context.Context, dsn string) (*database, error) {
	switch {
	case f == nil:
		return createDatabase(ctx, dsn, emptyTemplate)
	case f.Key == "":
		return f.filledDatabase(ctx, dsn)
	}
	template := fmt.Sprintf("fixture_%.8x", sha256.Sum256([]byte(f.Key)))
	d, err := createDatabase(ctx, dsn, template)
	if failure, ok := errors.AsType[*pgconn.PgError](err); !ok || failure.Code != unknownDatabase {
		return d, err
	}
	// The template gets its name last, so that an incomplete one is never copied.
	if d, err = f.filledDatabase(ctx, dsn); err != nil {
		return nil, err
	}
	if err := d.run(ctx, "ALTER DATABASE "+d.name+" RENAME TO "+template); err != nil {
		return nil, errors.Join(err, d.drop())
	}
	return createDatabase(ctx, dsn, template)
}

func (f *Fixture) filledDatabase(ctx context.Context, dsn string) (*database, error) {
	d, err := createDatabase(ctx, dsn, emptyTemplate)
	if err != nil {
		return nil, err
	}
	if err = f.Fill(ctx, d.dsn); err == nil {
		err = vacuum(ctx, d.dsn)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("fill the database: %w", err), d.drop())
	}
	return d, nil
}

func vacuum(ctx context.Context, dsn string) error {
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	_, err = conn.Exec(ctx, "VACUUM ANALYZE")
	return errors.Join(err, conn.Close(ctx))
}
