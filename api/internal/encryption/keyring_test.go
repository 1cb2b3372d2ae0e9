package encryption

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"
)

var (
	keyA = strings.Repeat("a1", 32)
	keyB = strings.Repeat("B2", 32)
)

func testKeyring(t testing.TB, current, others string) *Keyring {
	t.Helper()
	s, err := NewKeyring(current, others, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	return s
}

func TestMaxSizeBoundsTheEnvelope(t *testing.T) {
	t.Parallel()
	s := testKeyring(t, keyA, strings.Repeat("k", maxKeyID)+":"+keyA)
	for _, n := range []int{1, 2, 3, 100, 256, 4096, 1 << 20} {
		require.LessOrEqual(t, len(s.For(uuid.Nil).Encrypt(strings.Repeat("x", n))), s.MaxSize(n))
	}
	require.Equal(t, 100, testKeyring(t, "", "").MaxSize(100))
}

func TestValidKeyListsAreAccepted(t *testing.T) {
	t.Parallel()
	for _, list := range []string{"", " ", ",", "a:" + keyA + ",", " a : " + keyA + " , b.c_-9:" + keyB} {
		_, err := NewKeyring("", list, slog.New(slog.DiscardHandler))
		require.NoError(t, err, list)
	}
}

func TestEnvelopeWithoutATenantMarkIsDecrypted(t *testing.T) {
	t.Parallel()
	ring := testKeyring(t, keyA, "")
	for _, payload := range []string{`1`, `1` + strings.Repeat(" ", 100), `[1` + markPrefix + strings.Repeat(" ", 63) + `]`} {
		require.Equal(t, payload, ring.For(uuid.New()).Decrypt(ring.current.encrypt(payload)))
	}
}

func FuzzDecryptReversesPrepare(f *testing.F) {
	s := testKeyring(f, keyA, "").For(uuid.Nil)
	f.Add(`{"encrypted":"x","iv":"x","authTag":"x","kid":"x"}`)
	f.Add(s.Encrypt("1"))
	f.Fuzz(func(t *testing.T, payload string) {
		require.Equal(t, payload, s.Decrypt(s.Prepare(payload, false)))
		require.Equal(t, payload, s.Decrypt(s.Prepare(payload, true)))
	})
}
