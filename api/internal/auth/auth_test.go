package auth

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSkipPaths(t *testing.T) {
	t.Parallel()
	list := []string{"/health", "/", "/open/", "/api/v1/messages"}
	for path, skip := range map[string]bool{
		"/health": true, "/": true, "/open/": true, "/open/x/y": true, "/api/v1/messages": true,
		"/healthy": false, "/x": false, "/open": false, "/api/v1/messages/": false, "/open%2Fx": false,
	} {
		require.Equal(t, skip, skipped(list, path), path)
	}
}
