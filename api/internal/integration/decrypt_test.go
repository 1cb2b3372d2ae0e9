package integration

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/components"
	"regent.local/regent/api/internal/ident"
)

func TestDecryptPayloadNeedsTheKey(t *testing.T) {
	t.Parallel()
	withKey := func(digit string) *api.Server {
		cfg := api.DefaultConfig()
		cfg.EncryptionKey = strings.Repeat(digit, 64)
		s, err := api.New(cfg, nil, nil)
		require.NoError(t, err)
		return s
	}
	right, wrong := withKey("a"), withKey("b")
	envelope := components.Of(right).Keyring.For(ident.DefaultTenant).Encrypt("42.50")
	for _, stored := range []string{envelope, "42.50"} {
		text, err := right.DecryptPayload(stored)
		require.NoError(t, err)
		require.Equal(t, "42.50", text)
	}
	_, err := wrong.DecryptPayload(envelope)
	require.ErrorContains(t, err, "REGENT_ENCRYPTION_KEYS")
}
