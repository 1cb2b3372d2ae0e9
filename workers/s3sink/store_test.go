package s3sink

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/workers/s3sink/s3test"
)

func testStore(t *testing.T, env map[string]string, settings ...string) store {
	d, err := DestinationFromEnv(s3test.Getenv(env, settings...), "")
	require.NoError(t, err)
	s, err := openStore(d, patience{limit: bucketRetry})
	require.NoError(t, err)
	t.Cleanup(s.close)
	return s
}

func TestFirstUploadWins(t *testing.T) {
	t.Parallel()
	s, results := testStore(t, s3test.New(t).Env), make([]error, 4)
	var writers sync.WaitGroup
	for i := range results {
		writers.Go(func() { results[i] = s.put(t.Context(), "a/b", contentOf([]byte{byte(i)})) })
	}
	writers.Wait()
	var stored bytes.Buffer
	require.NoError(t, s.get(t.Context(), "a/b", &stored))
	for i, err := range results {
		require.Equal(t, stored.Bytes()[0] == byte(i), err == nil, "writer %d: %v", i, err)
	}
	require.NoError(t, s.put(t.Context(), "empty", contentOf(nil)))
	require.ErrorIs(t, s.put(t.Context(), "empty", contentOf(nil)), errExists)
}

//test:stage
func TestBucketErrorsNameTheSetting(t *testing.T) {
	t.Parallel()
	env := s3test.Bucket(t).Env
	for _, name := range []string{"QUEEN_S3_ACCESS_KEY", "QUEEN_S3_SECRET_KEY", "QUEEN_S3_BUCKET", "QUEEN_S3_REGION"} {
		s := testStore(t, env, name+"=wrong")
		require.ErrorContains(t, probe(t.Context(), s, "queen"), "check "+name)
		_, err := s.list(t.Context(), "queen/")
		require.ErrorContains(t, err, "check "+name)
	}
}

//test:stage
func TestRotatedCredentialsFile(t *testing.T) {
	t.Parallel()
	env, file := s3test.Bucket(t).Env, filepath.Join(t.TempDir(), "credentials")
	write := func(secret string) {
		text := fmt.Sprintf("\ufeff[sink]\r\naws_access_key_id = %s\r\nAWS_SECRET_ACCESS_KEY=%s\r\n", s3test.AccessKey, secret)
		require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	}
	write("expired")
	s := testStore(t, env, "QUEEN_S3_ACCESS_KEY=", "QUEEN_S3_SECRET_KEY=", "REGENT_SINK_CREDENTIALS_FILE="+file, "REGENT_SINK_PROFILE=sink")
	require.ErrorContains(t, probe(t.Context(), s, "queen"), "check REGENT_SINK_CREDENTIALS_FILE")
	write(s3test.SecretKey)
	require.NoError(t, probe(t.Context(), s, "queen"))
}

func TestUploadHeadersAndServerThatOverwrites(t *testing.T) {
	t.Parallel()
	headers := make(chan http.Header, 10)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { headers <- r.Header }))
	defer server.Close()
	s := testStore(t, s3test.Env(server.URL), "REGENT_SINK_SESSION_TOKEN=token", "QUEEN_S3_SSE=aws:kms", "QUEEN_S3_SSE_KMS_KEY_ID=key")
	require.ErrorContains(t, probe(t.Context(), s, "queen"), "ignores If-None-Match")
	header := <-headers
	require.Len(t, header.Get("Content-MD5"), 24)
	for name, want := range map[string]string{
		"If-None-Match": "*", "X-Amz-Security-Token": "token",
		"X-Amz-Server-Side-Encryption": "aws:kms", "X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id": "key",
	} {
		require.Equal(t, want, header.Get(name), name)
	}
}

//test:stage
func TestHoldKeepsMessagesWhileTheBucketIsDown(t *testing.T) {
	t.Parallel()
	f := &fixture{s3test.Bucket(t), t, dbtest.Reused(t)}
	f.exec(`SELECT queen.configure_queue_v1('q', '{"retentionEnabled": true, "retentionSeconds": 1}')`)
	f.push("q", 0, "1")
	f.Stop()
	f.run(f.sink("QUEEN_S3_MAX_WINDOW_MS=1"))
	f.await(`EXISTS (SELECT FROM queen.sink_status WHERE state = 'failing' AND last_error LIKE '%QUEEN_S3_ENDPOINT%')`)
	f.exec(`SELECT queen.push_v1('q', '2', 'p')`)
	f.retain("q")
	require.Equal(t, []string{"1", "2"}, f.column(`SELECT payload::text FROM queen.pop_v1('q', 10)`))
	f.Start(t)
	f.await(`EXISTS (SELECT FROM queen.sink_status WHERE state = 'ok' AND records = 2)`)
	require.Equal(t, "1 2", payloads(f.archived("q")))
}
