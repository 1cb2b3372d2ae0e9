package encryption

import (
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	jsonv2 "encoding/json/v2"
	"errors"
	"strings"
)

// Sizes in bytes. The nonce is the first 12 of the 16 bytes of the IV.
const (
	keyBytes   = 32
	ivBytes    = 16
	nonceBytes = 12
	tagBytes   = 16
	maxKeyID   = 64
)

// envelope is the stored form of an encrypted payload. It uses padded base64.
type envelope struct {
	Encrypted string `json:"encrypted"`
	IV        string `json:"iv"`
	AuthTag   string `json:"authTag"`
	KeyID     string `json:"kid"`
}

// cipherKey is an AES-256-GCM key and its id.
type cipherKey struct {
	id   string
	aead cipher.AEAD
}

// IsEnvelope reports whether a stored payload has the shape of an envelope.
func IsEnvelope(payload string) bool {
	_, ok := readEnvelope(payload)
	return ok
}

// readEnvelope parses an object with exactly the four members of an envelope.
func readEnvelope(payload string) (e envelope, ok bool) {
	if !strings.Contains(payload, `"authTag"`) {
		return e, false
	}
	err := jsonv2.Unmarshal([]byte(payload), &e, jsonv2.RejectUnknownMembers(true))
	return e, err == nil && e.Encrypted != "" && e.IV != "" && e.AuthTag != "" && e.KeyID != ""
}

// decrypt returns the plaintext of an envelope and its key, or the unchanged payload and nil.
func (r *Keyring) decrypt(payload string) (string, *cipherKey) {
	e, ok := readEnvelope(payload)
	if !ok {
		return payload, nil
	}
	code := base64.StdEncoding.Strict()
	iv, ivErr := code.DecodeString(e.IV)
	tag, tagErr := code.DecodeString(e.AuthTag)
	data, err := code.DecodeString(e.Encrypted)
	if err = errors.Join(ivErr, tagErr, err); err != nil || len(iv) != ivBytes || len(tag) != tagBytes {
		return payload, nil
	}
	data = append(data, tag...)
	// The id is only a hint: a key may have been renamed since it encrypted the payload.
	for _, named := range []bool{true, false} {
		for id, key := range r.keys {
			if (id == e.KeyID) != named {
				continue
			}
			if text, err := key.aead.Open(nil, iv[:nonceBytes], data, nil); err == nil {
				return string(text), key
			}
		}
	}
	return payload, nil
}

// encrypt returns the envelope of payload, using a random nonce.
func (k *cipherKey) encrypt(payload string) string {
	iv := make([]byte, ivBytes)
	_, _ = rand.Read(iv) // never fails
	data := k.aead.Seal(make([]byte, 0, len(payload)+tagBytes), iv[:nonceBytes], []byte(payload), nil)
	data, tag := data[:len(payload)], data[len(payload):]
	out := make([]byte, 0, len(payload)*4/3+160)
	out = base64.StdEncoding.AppendEncode(append(out, `{"encrypted":"`...), data)
	out = base64.StdEncoding.AppendEncode(append(out, `","iv":"`...), iv)
	out = base64.StdEncoding.AppendEncode(append(out, `","authTag":"`...), tag)
	return string(append(append(append(out, `","kid":"`...), k.id...), `"}`...))
}
