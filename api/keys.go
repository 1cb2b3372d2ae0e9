package api

import "regent.local/regent/api/internal/auth"

// KeyPrefix starts every API key.
const KeyPrefix = auth.KeyPrefix

// NewKey returns a random API key and the hash that the database stores.
func NewKey() (key string, hash []byte, err error) { return auth.NewKey() }
