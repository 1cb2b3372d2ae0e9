package encryption

import (
	"crypto/sha256"
	"strings"

	"github.com/google/uuid"
)

// The plaintext of an envelope ends with a mark of its tenant: markPrefix, then the first 64 bits of
// the SHA-256 of the tenant id as spaces (0) and tabs (1). GCM authenticates the mark with the
// payload. It is JSON whitespace rather than associated data, so that a program which decrypts an envelope
// itself gets the same JSON value without knowing the mark.
const (
	markPrefix = "\t \t\t \t\t\t"
	markLen    = len(markPrefix) + 64
)

// Cipher encrypts and decrypts the payloads of one tenant.
type Cipher struct {
	ring   *Keyring
	tenant uuid.UUID
}

// For returns the cipher of a tenant.
func (r *Keyring) For(tenant uuid.UUID) Cipher { return Cipher{r, tenant} }

func (c Cipher) mark() string {
	sum := sha256.Sum256(c.tenant[:])
	mark := append(make([]byte, 0, markLen), markPrefix...)
	for bit := range 64 {
		mark = append(mark, " \t"[sum[bit/8]>>(7-bit%8)&1])
	}
	return string(mark)
}

// open returns the payload in an envelope and its key. It returns stored unchanged and nil if no key
// decrypts it or it belongs to another tenant. An envelope without a mark belongs to any tenant.
func (c Cipher) open(stored string) (string, *cipherKey) {
	text, key := c.ring.decrypt(stored)
	end := len(text) - markLen
	if key == nil || end < 0 || !strings.HasPrefix(text[end:], markPrefix) || strings.Trim(text[end:], " \t") != "" {
		return text, key
	}
	if text[end:] != c.mark() {
		return stored, nil
	}
	return text[:end], key
}

// Encrypt returns the envelope of payload. There must be a current key.
func (c Cipher) Encrypt(payload string) string { return c.ring.current.encrypt(payload + c.mark()) }

// Prepare returns the payload to store in a queue. A payload that is itself an envelope of a known
// key is encrypted even for an unencrypted queue, so that Decrypt returns it as it was sent.
func (c Cipher) Prepare(payload string, encrypted bool) string {
	if encrypted {
		return c.ring.current.encrypt(payload + c.mark())
	}
	if len(c.ring.keys) > 0 {
		if _, key := c.open(payload); key != nil {
			return key.encrypt(payload + c.mark())
		}
	}
	return payload
}

// Decrypt returns a stored payload as it was sent, regardless of the queue's current setting. An
// envelope that no key decrypts is returned unchanged.
func (c Cipher) Decrypt(payload string) string {
	if len(c.ring.keys) == 0 {
		return payload
	}
	text, ok := c.TryDecrypt(payload)
	if !ok {
		c.ring.WarnUndecrypted()
	}
	return text
}

// WarnUndecrypted logs that a client receives an envelope.
func (r *Keyring) WarnUndecrypted() {
	r.warn("a payload that looks encrypted was delivered unchanged; it belongs to another tenant or its key is missing from REGENT_ENCRYPTION_KEYS")
}

// TryDecrypt is Decrypt for a caller that handles an envelope which no key decrypts. It reports false for one.
func (c Cipher) TryDecrypt(payload string) (string, bool) {
	text, key := c.open(payload)
	return text, key != nil || !IsEnvelope(payload)
}

// DecryptAll decrypts payloads in place.
func (c Cipher) DecryptAll(payloads []string) {
	if len(c.ring.keys) == 0 {
		return
	}
	for i := range payloads {
		payloads[i] = c.Decrypt(payloads[i])
	}
}

// Display returns the decrypted payload, or "null" for nil, and whether it is stored encrypted.
func (c Cipher) Display(payload *string) (text string, encrypted bool) {
	if payload == nil {
		return "null", false
	}
	return c.Decrypt(*payload), IsEnvelope(*payload)
}

// CanDecrypt reports whether payload is an intact envelope of a known key.
func (c Cipher) CanDecrypt(payload string) bool {
	_, key := c.open(payload)
	return key != nil
}

// IsCurrentEnvelope reports whether stored is an envelope of payload under the current key.
func (c Cipher) IsCurrentEnvelope(stored, payload string) bool {
	text, key := c.open(stored)
	return key != nil && c.ring.current != nil && key.id == c.ring.current.id && text == payload
}
