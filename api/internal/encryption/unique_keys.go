package encryption

import (
	"cmp"
	"context"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// hashPrefix begins the keyed hash of a unique key. log_get_key_hashing_v1 depends on it.
const hashPrefix = "regent-hmac:"

// A KeyHasher gives the unique keys of an encrypted queue the form in which they are stored. A plain hash would reveal a
// payload that can be guessed, so each key becomes its HMAC.
//
// The secret of the HMAC is random, and is stored once under each encryption key. A rotation therefore changes no hash,
// and servers with different current keys compete for the same row.
type KeyHasher struct {
	ring   *Keyring
	queue  ident.QueueKey
	secret string
	state  keyHashing
}

// keyHashing is the result of log_get_key_hashing_v1.
type keyHashing struct {
	Secrets, Declared, Held []string
	PlainRemain             bool
}

// KeyHasher returns the hasher for one call. There must be a current key.
func (r *Keyring) KeyHasher(ctx context.Context, queue ident.QueueKey) (h *KeyHasher, err error) {
	h = &KeyHasher{ring: r, queue: queue}
	cipher := r.For(queue.Tenant)
	for err == nil {
		if h.state, err = h.read(ctx, nil); err != nil {
			break
		}
		if i := slices.IndexFunc(h.state.Secrets, cipher.CanDecrypt); i >= 0 {
			h.secret = cipher.Decrypt(h.state.Secrets[i])
		}
		if slices.ContainsFunc(h.state.Secrets, func(stored string) bool { return cipher.IsCurrentEnvelope(stored, h.secret) }) {
			return h, nil
		}
		envelope := cipher.Encrypt(cmp.Or(h.secret, `"`+rand.Text()+`"`))
		err = r.Database.Write(ctx, func(ctx context.Context, q db.Querier) error {
			return q.AddKeySecret(ctx, db.AddKeySecretParams{Envelope: envelope, Known: int32(len(h.state.Secrets)), TenantID: queue.Tenant})
		})
	}
	return nil, err
}

func (h *KeyHasher) read(ctx context.Context, keys []string) (state keyHashing, err error) {
	err = h.ring.Database.Read(ctx, func(ctx context.Context, q db.Querier) error {
		document, err := q.GetKeyHashing(ctx, db.GetKeyHashingParams{Queue: h.queue.Queue, Keys: keys, TenantID: h.queue.Tenant})
		if err != nil {
			return err
		}
		return json.Unmarshal(document, &state)
	})
	return state, err
}

// Hash returns the keyed hash of a text.
func (h *KeyHasher) Hash(text string) string {
	mac := hmac.New(sha256.New, []byte(h.secret))
	mac.Write([]byte(text))
	return hashPrefix + hex.EncodeToString(mac.Sum(nil))
}

// forms returns the form of a key for new jobs, and the other one, which an earlier job may hold.
func (h *KeyHasher) forms(key string) (current, other string) {
	if strings.HasPrefix(key, hashPrefix) { // it was read from a job or an exported schedule
		return key, key
	}
	hashed := h.Hash(key)
	if slices.Contains(h.state.Declared, key) {
		return key, hashed
	}
	return hashed, key
}

// ForSchedule returns the key to store with a schedule.
func (h *KeyHasher) ForSchedule(key string) string {
	current, _ := h.forms(key)
	return current
}

// ForSearch returns the forms in which jobs can have a key. As in ForJobs, the plain one is included only if it is in use.
func (h *KeyHasher) ForSearch(key string) []string {
	current, other := h.forms(key)
	if h.state.PlainRemain || other != key {
		return []string{current, other}
	}
	return []string{current}
}

// ForJobs replaces the keys of new jobs. A key that is held keeps its form. Plain keys are looked up, and so reach the
// database, only while the queue still has some.
func (h *KeyHasher) ForJobs(ctx context.Context, keys []*string) error {
	byOther := map[string][]*string{}
	for _, key := range keys {
		current, other := h.forms(*key)
		if h.state.PlainRemain || other != *key {
			byOther[other] = append(byOther[other], key)
		}
		*key = current
	}
	if len(byOther) == 0 {
		return nil
	}
	state, err := h.read(ctx, slices.Collect(maps.Keys(byOther)))
	for _, held := range state.Held {
		for _, key := range byOther[held] {
			*key = held
		}
	}
	return err
}
