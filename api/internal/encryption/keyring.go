// Package encryption encrypts payloads at rest and tracks which queues require it. It never
// logs a key or a payload.
//
// The stored functions accept only envelopes for an encrypted queue. A writer asks
// [Keyring.EncryptedQueues], passes each payload through [Cipher.Prepare] and sends the answer
// as p_sealed. If the setting has changed since, the database rejects the messages with QN409; the writer
// then calls [QueueCache.Correct] and retries. A reader passes each payload through [Cipher.Decrypt].
package encryption

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// ErrNoKey rejects a push to an encrypted queue that would otherwise be stored as plaintext.
var ErrNoKey = wire.NewError(http.StatusServiceUnavailable, "", "the queue is encrypted and this server has no usable encryption key")

var errBadKey = errors.New("is not 64 hexadecimal characters")

// Keyring holds the encryption keys of a server. It is safe for concurrent use.
type Keyring struct {
	// Queues caches which queues are encrypted.
	Queues *QueueCache
	// Database must be set before the keyring is used for writes.
	Database Database

	current *cipherKey            // encrypts; nil if there is none
	keys    map[string]*cipherKey // decrypt, by id
	log     *slog.Logger
	warned  atomic.Int64 // time of the last warning, in Unix nanoseconds
}

// NewKeyring parses the keys. current is 64 hexadecimal characters or empty; others has the form
// id:hex,id:hex.
func NewKeyring(current, others string, log *slog.Logger) (*Keyring, error) {
	r := &Keyring{keys: map[string]*cipherKey{}, log: log, Queues: newQueueCache()}
	names, err := r.addOthers(others)
	if err != nil || current == "" {
		return r, err
	}
	key, err := parseKey(current)
	if err != nil {
		return nil, fmt.Errorf("QUEEN_ENCRYPTION_KEY %w; 'openssl rand -hex 32' generates a key", err)
	}
	r.current = r.add(names[string(key)], key)
	return r, nil
}

// addOthers parses REGENT_ENCRYPTION_KEYS and returns the ids by key.
func (r *Keyring) addOthers(others string) (map[string]string, error) {
	names := map[string]string{}
	for i, entry := range strings.Split(others, ",") {
		if entry = strings.TrimSpace(entry); entry == "" {
			continue
		}
		id, text, _ := strings.Cut(entry, ":")
		key, err := parseKey(text)
		switch id = strings.TrimSpace(id); {
		case !isKeyID(id):
			return nil, fmt.Errorf("REGENT_ENCRYPTION_KEYS: entry %d must be id:key with an id of letters, digits, '.', '_' and '-'", i+1)
		case err != nil:
			return nil, fmt.Errorf("REGENT_ENCRYPTION_KEYS: the key of entry %d %w", i+1, err)
		case r.keys[id] != nil:
			return nil, fmt.Errorf("REGENT_ENCRYPTION_KEYS: entry %d repeats an id", i+1)
		}
		r.add(id, key)
		names[string(key)] = id
	}
	return names, nil
}

func parseKey(text string) ([]byte, error) {
	key, err := hex.DecodeString(strings.TrimSpace(text))
	if err != nil || len(key) != keyBytes {
		return nil, errBadKey
	}
	return key, nil
}

func isKeyID(id string) bool {
	return id != "" && len(id) <= maxKeyID && strings.Trim(id, "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789._-") == ""
}

// add registers a key under id, or under its fingerprint if id is empty.
func (r *Keyring) add(id string, key []byte) *cipherKey {
	block, err := aes.NewCipher(key)
	if err != nil {
		panic(err) // the length was checked
	}
	aead, err := cipher.NewGCM(block)
	if err != nil {
		panic(err)
	}
	sum := sha256.Sum256(append([]byte("regent key id\x00"), key...))
	fingerprint := hex.EncodeToString(sum[:8])
	if id == "" {
		id = fingerprint
	}
	k := &cipherKey{id: id, aead: aead}
	r.keys[id] = k
	return k
}

// HasKey reports whether there is a current key to encrypt with.
func (r *Keyring) HasKey() bool { return r.current != nil }

// RequireKey logs a warning and returns ErrNoKey if there is no current key.
func (r *Keyring) RequireKey() error {
	if r.current != nil {
		return nil
	}
	r.warn("a push to an encrypted queue was refused; QUEEN_ENCRYPTION_KEY is not set")
	return ErrNoKey
}

// MaxSize returns an upper bound for the size of a payload of n bytes after encryption.
func (r *Keyring) MaxSize(n int) int {
	if r.current == nil {
		return n
	}
	n += markLen
	return n + n/3 + 128 + len(r.current.id)
}

// CheckSpool returns an error if payloads of the queue must not be written to disk: there is no
// current key, and the queue is or may be encrypted.
func (r *Keyring) CheckSpool(queue ident.QueueKey) error {
	if r.current != nil {
		return nil
	}
	return r.Queues.checkPlaintext(queue)
}

// warn logs at most once a minute.
func (r *Keyring) warn(text string) {
	now, last := time.Now().UnixNano(), r.warned.Load()
	if now-last > int64(time.Minute) && r.warned.CompareAndSwap(last, now) {
		r.log.Warn(text)
	}
}
