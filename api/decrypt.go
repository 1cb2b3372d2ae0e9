package api

import (
	"errors"

	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
)

// IsEnvelope reports whether a payload has the form in which an encrypted queue stores it.
func IsEnvelope(payload []byte) bool { return encryption.IsEnvelope(string(payload)) }

// DecryptPayload returns a stored payload of the default tenant as it was sent. It fails for an envelope that none of
// the server's keys decrypts.
func (s *Server) DecryptPayload(stored string) (string, error) {
	text := s.parts.Keyring.For(ident.DefaultTenant).Decrypt(stored)
	if text == stored && encryption.IsEnvelope(stored) {
		return "", errors.New("its key is in neither QUEEN_ENCRYPTION_KEY nor REGENT_ENCRYPTION_KEYS")
	}
	return text, nil
}
