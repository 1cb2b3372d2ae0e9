package daemon

import (
	"bufio"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestChildAcceptsTheURLsOfORMs(t *testing.T) {
	for given, want := range map[string]string{
		"postgresql+asyncpg://app@db/shop":                                       "postgresql://app@db/shop",
		"postgresql://app@db/shop?schema=public":                                 "postgresql://app@db/shop?",
		"postgres://app@db/shop?connection_limit=5&sslmode=require&schema=sales": "postgres://app@db/shop?sslmode=require",
		"host=db password=a?schema=b":                                            "host=db password=a?schema=b",
	} {
		settings, err := readChildSettings(bufio.NewReader(strings.NewReader(fmt.Sprintf(`{"dsn":%q,"parent":1}`, given))))
		require.NoError(t, err, given)
		require.Equal(t, want, settings.DSN)
	}
}
