package s3sink

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/workers/s3sink/s3test"
)

func TestDefaultSettings(t *testing.T) {
	for _, destination := range []string{"REGENT_SINK_DIR=archive", "QUEEN_S3_BUCKET=archive"} {
		_, err := ConfigFromEnv(s3test.Getenv(nil, destination))
		require.ErrorContains(t, err, "QUEEN_S3_QUEUES")
	}
	cfg, err := ConfigFromEnv(s3test.Getenv(nil))
	require.NoError(t, err)
	require.Nil(t, cfg)
	cfg, err = ConfigFromEnv(s3test.Getenv(nil, "REGENT_SINK_DIR=archive", "QUEEN_S3_QUEUES=a, b c,"))
	require.NoError(t, err)
	require.Equal(t, &Config{
		Destination: Destination{Dir: "archive", Prefix: "queen"}, Name: "default", Queues: []string{"a", "b c"},
		Encoding: Encoding{"jsonl", "zstd"}, TargetBytes: 128 << 20, MaxWindow: 5 * time.Minute, Poll: 2 * time.Second,
	}, cfg)
}

// Reading the settings creates no client and sends no request.
func TestBadSettingsAreNamed(t *testing.T) {
	env := s3test.Env("http://127.0.0.1:0")
	for setting := range strings.FieldsSeq(`QUEEN_S3_QUEUES=a,* QUEEN_S3_QUEUES=orders.* QUEEN_S3_QUEUES=, QUEEN_S3_SINK=a:b
		QUEEN_S3_ENDPOINT= QUEEN_S3_ENDPOINT=127.0.0.1:0 QUEEN_S3_ENDPOINT=http://127.0.0.1:0/bucket QUEEN_S3_REGION=
		QUEEN_S3_BUCKET=a/b QUEEN_S3_ACCESS_KEY= QUEEN_S3_SECRET_KEY= QUEEN_S3_PREFIX=../up QUEEN_S3_PREFIX=/
		QUEEN_S3_PATH_STYLE=maybe QUEEN_S3_FORMAT=csv QUEEN_S3_COMPRESSION=snappy QUEEN_S3_PARQUET_CODEC=gzip
		QUEEN_S3_TARGET_MB=1025 QUEEN_S3_MAX_WINDOW_MS=5m QUEEN_S3_DISCOVERY_INTERVAL_MS=0 QUEEN_S3_START=now
		QUEEN_S3_LAYOUT=per-partition QUEEN_S3_ALIGN=day QUEEN_S3_SSE=yes QUEEN_S3_SSE_KMS_KEY_ID=key
		REGENT_SINK_DECRYPT=true REGENT_SINK_DIR=archive REGENT_SINK_PROFILE=sink`) {
		name, _, _ := strings.Cut(setting, "=")
		cfg, err := ConfigFromEnv(s3test.Getenv(env, "QUEEN_S3_QUEUES=*", setting))
		require.ErrorContains(t, err, name)
		require.NotContains(t, fmt.Sprintf("%v %+v", err, cfg), s3test.SecretKey)
	}
}

func TestCredentialsFileNeedsKeys(t *testing.T) {
	file := filepath.Join(t.TempDir(), "credentials")
	for _, text := range []string{"", "[default]\naws_secret_access_key = hidden", "[default]\naws_secret_access_key hidden"} {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
		_, err := credentialsFile{file, "default"}.Retrieve()
		require.ErrorContains(t, err, "REGENT_SINK_CREDENTIALS_FILE")
		require.NotContains(t, err.Error(), "hidden")
	}
}
