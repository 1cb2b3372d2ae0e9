package ident

import (
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"
)

func TestFrameIDs(t *testing.T) {
	t.Parallel()
	base := uuid.MustParse("01890a5d-ac96-7000-8123-456789a00000")
	require.Equal(t, "01890a5d-ac96-7000-8123-456789a00000", FrameID(base, 0).String())
	require.Equal(t, "01890a5d-ac96-7000-8123-456789a003e7", FrameID(base, 999).String())
	require.Equal(t, "01890a5d-ac96-7000-8123-456789afffff", FrameID(base, 1<<20-1).String())
}
