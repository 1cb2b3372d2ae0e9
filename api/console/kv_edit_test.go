package console_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEditChecksTheVersionAndKeepsTheExpiry(t *testing.T) {
	s := newSite(t)
	for key, ttl := range map[string]*int{"lock": new(3600), "flag": nil} {
		s.sql(`SELECT queen.kv_put_v1('settings', $1, '{"n": 9007199254740993}', $2)`, key, ttl)
		stored := func(column string) string {
			return s.value(`SELECT coalesce(`+column+`::text, '') FROM queen.kv WHERE key = $1`, key)
		}
		expiry, dialog := stored("expires_at"), s.follow(s.get("key?namespace=settings&key="+key), "Edit value")
		require.Contains(t, dialog.text(), "9007199254740993")
		other := s.get("edit-key?namespace=settings&key=" + key)
		s.ok(s.submit(dialog, "value", `{"n": 9007199254740995, "a": "<b>"}`))
		late := s.submit(other, "value", `{"n": 9007199254740996, "a": "<b>"}`)
		require.Equal(t, http.StatusConflict, late.Code)
		require.NotContains(t, s.log.String(), "9007199254740995", "the server's log has no stored values")
		require.Equal(t, `{"a": "<b>", "n": 9007199254740995}`, stored("value"))
		require.Equal(t, expiry, stored("expires_at"))

		dialog = s.get("edit-key?namespace=settings&key=" + key)
		s.sql(`UPDATE queen.kv SET expires_at = now() WHERE key = $1`, key)
		require.Contains(t, s.submit(dialog, "value", "1").text(), "has expired")
	}
	for _, members := range []string{`"expect": 0`, `"ttlSeconds": 5`, `"expect": 1, "forever": true`} {
		refused := s.send(http.MethodPost, "/api/v1/kv", `[{"op": "put", "ns": "a", "key": "b", "value": 1, "keepExpiry": true, `+members+`}]`)
		require.Contains(t, refused.text(), "keepExpiry needs a put that expects a version")
	}
}
