package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOptionsFromFlagsAndSets(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"retention_seconds=7d": "604800", "leaseTime=030": "30", "retryDelay=2s": "2000", "retentionBytes=1KiB": "1024", "encryptionEnabled=yes": "true",
		"leaseTime=30": "30", "retentionEnabled=true": "true", "task=12": `"12"`, "task=null": "null",
		"retentionSinkHold=a=b": `"a=b"`, "retryLimit=null": "null", "namespace=some text": `"some text"`, "namespace=": `""`,
		"cleanupPolicy=compact": `"compact"`, "cleanupPolicy=compact,delete": `"compact,delete"`, "retentionBytes=5000000000": "5000000000", "groupIdleSeconds=600": "600",
	} {
		_, value, err := parseSet(text)
		require.NoError(t, err, text)
		require.JSONEq(t, want, string(value), text)
	}
	for kind, cases := range map[optionKind]map[string]string{
		optSeconds: {"90s": "90", "1d": "86400", "null": "null"}, optMillis: {"1.5s": "1500"},
		optBool: {"true": "true", "0": "false"}, optInt: {"-3": "-3"}, optText: {"a\"b": `"a\"b"`},
	} {
		for text, want := range cases {
			value, err := optionFlag{kind: kind}.value(text)
			require.NoError(t, err, text)
			require.JSONEq(t, want, string(value), text)
		}
	}
}
