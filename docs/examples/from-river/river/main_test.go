// This half of the comparison has no code of Regent, so "make lint" only compiles it.
//
//test:stage
package main

import (
	"os"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/riverqueue/river"
	"github.com/riverqueue/river/riverdriver/riverpgxv5"
	"github.com/riverqueue/river/rivertest"
	"github.com/riverqueue/river/rivertype"
	"github.com/stretchr/testify/require"
)

// This test needs an empty database with River's schema.
func TestEachSubscriberGetsOneEmail(t *testing.T) {
	pool, err := pgxpool.New(t.Context(), os.Getenv("DATABASE_URL"))
	require.NoError(t, err)
	c, err := river.NewClient(riverpgxv5.New(pool), &river.Config{})
	require.NoError(t, err)
	for range 2 {
		require.NoError(t, newsletter(rivertest.WorkContext(t.Context(), c), &river.Job[Newsletter]{JobRow: &rivertype.JobRow{}}))
	}
	emails := rivertest.RequireManyInserted(t.Context(), t, riverpgxv5.New(pool), []rivertest.ExpectedJob{{Args: Email{}}, {Args: Email{}}})
	require.Contains(t, string(emails[0].EncodedArgs), "ada@example.com")
}
