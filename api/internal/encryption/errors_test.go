package encryption

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Stored errors must stay readable in every later release.
func TestTheStoredFormOfAnError(t *testing.T) {
	t.Parallel()
	ring, err := NewKeyring(strings.Repeat("a", 64), "", slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	stored := "stuck; last error: KeyError: [encrypted:P6wzwzVoxT8QzStvvPTHO73yvjarHb0xvyKvospW_iLBSmo]"
	assert.True(t, ring.For(uuid.Max).DecryptErrors(&stored))
	assert.Equal(t, "stuck; last error: KeyError: 'Süß'", stored)
}

func TestOnlyTheTypeOfAnErrorStaysReadable(t *testing.T) {
	t.Parallel()
	ring, err := NewKeyring(strings.Repeat("a", 64), "", slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	const python, script, golang = "Traceback (most recent call last):\n  File \"a.py\", line 1, in f\n    f()\n", "\n    at f (a.js:1:1)", "\nmain.f\n\ta.go:1"
	for _, c := range []struct{ text, stack, readable string }{
		{"ValueError: invalid literal: 'Smith'", "", "ValueError: "},
		{"java.io.IOException: Smith", "", "java.io.IOException: "},
		{"TimeoutError", "", "TimeoutError"},
		{"panic: Smith", "", "panic: "},
		{"shop.Declined: Smith\nagain", python + "shop.Declined: Smith\nagain\n", "shop.Declined: "},
		{"shop.Declined", python + "shop.Declined", "shop.Declined"},
		{"Declined: Smith", "Error: Smith" + script, "Declined: "},
		{"Smith: no account", "", ""},
		{"Smith", python + "regent.DeadLetter: Smith\n", ""},
		{"Smith: no\nSmith: no", python + "regent.DeadLetter: Smith: no\nSmith: no\n", ""},
		{"Smith: no account", "DeadLetter: Smith: no account" + script, ""},
		{"Smith", "Error" + script, ""},
		{"Smith: no account", "Smith: no account" + golang, ""},
		{"see [encrypted:abc] and [encrypted:", "", ""},
		{"", "", ""},
	} {
		stored := ring.For(uuid.Nil).EncryptError(c.text, c.stack)
		readable, _, _ := strings.Cut(stored, errorOpening)
		assert.Equal(t, c.readable, readable, c.text)
		if foreign := stored; readable != c.text {
			assert.False(t, ring.For(uuid.Max).DecryptErrors(&foreign), "another tenant reads it")
			assert.Equal(t, readable+"<encrypted>", foreign)
		}
		for range 2 { // the second time it is plaintext
			assert.True(t, ring.For(uuid.Nil).DecryptErrors(&stored))
			assert.Equal(t, c.text, stored)
		}
	}
}
