package migrate

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
)

// ErrStreamsSchema means that schema queen_streams does not exist and the role may not create it.
var ErrStreamsSchema error = stateError("this role may not create schema queen_streams")

// changesStreams reports whether a migration belongs to schema queen_streams. Such a migration has "_streams" in its
// name and can be repeated.
func changesStreams(m migration) bool { return strings.Contains(m.file.path, "_streams") }

// streamsMigration returns the migration that creates schema queen_streams, if t has it.
func (t target) streamsMigration() (m migration, found bool) {
	i := slices.IndexFunc(t.migrations, changesStreams)
	if i < 0 {
		return migration{}, false
	}
	return t.migrations[i], true
}

// lostStreams reports whether the stream tables were created once but are missing now, as after restoring a dump
// of schema queen alone.
func (have state) lostStreams(want target) bool {
	m, found := want.streamsMigration()
	return found && have.version >= m.version && !have.streams
}

// refuseStreamsSchema returns ErrStreamsSchema if schema queen_streams is needed and cannot be created.
func (s *session) refuseStreamsSchema(ctx context.Context, have state, want target) error {
	_, found := want.streamsMigration()
	if !found || have.streams {
		return nil
	}
	var allowed bool
	var role string
	err := s.conn.QueryRow(ctx, `
		SELECT to_regnamespace('queen_streams') IS NOT NULL OR has_database_privilege(current_database(), 'CREATE'),
			quote_ident(current_user)`).Scan(&allowed, &role)
	switch {
	case err != nil:
		return fmt.Errorf("look for schema queen_streams: %w", err)
	case !allowed:
		return fmt.Errorf("%w: have an administrator run CREATE SCHEMA queen_streams AUTHORIZATION %s", ErrStreamsSchema, role)
	}
	return nil
}

// prepareStreams runs before the migrations. It fails if schema queen_streams cannot be created, and creates lost
// stream tables again.
func (s *session) prepareStreams(ctx context.Context, log *slog.Logger, have state, want target) error {
	if err := s.refuseStreamsSchema(ctx, have, want); err != nil || !have.lostStreams(want) {
		return err
	}
	log.WarnContext(ctx, "the tables of schema queen_streams are missing; creating them without any stream state")
	var script strings.Builder // one transaction, so that an interruption cannot leave the tables without an index
	for _, m := range want.migrations {
		if changesStreams(m) {
			script.WriteString(m.file.text)
		}
	}
	if _, err := s.conn.Exec(ctx, script.String()); err != nil {
		return fmt.Errorf("create schema queen_streams: %w", err)
	}
	return nil
}
