package session

import (
	"testing"

	"github.com/jackc/pgx/v5/pgtype"
	"github.com/stretchr/testify/require"
)

func TestTextArraysAreReadAsByTheDefaultCodec(t *testing.T) {
	t.Parallel()
	own, ours := pgtype.NewMap(), pgtype.NewMap()
	PlainIDs(ours)
	const oid, format = pgtype.TextArrayOID, pgtype.BinaryFormatCode
	square := pgtype.Array[string]{Elements: []string{"a", "b", "c", "d"}, Dims: []pgtype.ArrayDimension{{Length: 2}, {Length: 2}}, Valid: true}
	sources := [][]byte{{0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 25}} // PostgreSQL's empty array has no dimension
	for _, value := range []any{nil, []string{}, []string{"naïve", ""}, []*string{nil, new("a"), new("")}, square} {
		src, err := own.Encode(oid, format, value, nil)
		require.NoError(t, err)
		sources = append(sources, src)
	}
	for _, src := range sources {
		want, got := []*string{nil}, []*string{nil}
		require.NoError(t, own.Scan(oid, format, src, &want))
		require.NoError(t, ours.Scan(oid, format, src, &got))
		require.Equal(t, want, got)
		wantPlain, gotPlain := []string{"old"}, []string{"old"}
		if own.Scan(oid, format, src, &wantPlain) != nil {
			require.Error(t, ours.Scan(oid, format, src, &gotPlain))
		} else {
			require.NoError(t, ours.Scan(oid, format, src, &gotPlain))
			require.Equal(t, wantPlain, gotPlain)
		}
		for cut := range src {
			require.Error(t, ours.Scan(oid, format, src[:cut], &got), "%v", src[:cut])
		}
	}
}
