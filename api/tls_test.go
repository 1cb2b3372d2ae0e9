package api_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// writeKeyPair writes a certificate for 127.0.0.1.
func writeKeyPair(t *testing.T, dir string) (certFile, keyFile string, pool *x509.CertPool) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	serial, err := rand.Int(rand.Reader, big.NewInt(1<<62))
	require.NoError(t, err)
	template := &x509.Certificate{SerialNumber: serial, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, IsCA: true, BasicConstraintsValid: true}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	require.NoError(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	certFile, keyFile = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	require.NoError(t, os.WriteFile(certFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}), 0o600))
	require.NoError(t, os.WriteFile(keyFile, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600))
	pool = x509.NewCertPool()
	pool.AppendCertsFromPEM(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return certFile, keyFile, pool
}

func TestTLSServesAndReloadsTheCertificate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	certFile, keyFile, pool := writeKeyPair(t, dir)
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.TLSCert, cfg.TLSKey = certFile, keyFile })
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go ts.Serve(listener) // until the server stops
	get := func(config *tls.Config) (*http.Response, error) {
		transport := &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true}
		defer transport.CloseIdleConnections()
		response, err := (&http.Client{Transport: transport}).Get("https://" + listener.Addr().String() + "/livez")
		if err == nil {
			response.Body.Close()
		}
		return response, err
	}
	response, err := get(&tls.Config{RootCAs: pool})
	require.NoError(t, err)
	require.Equal(t, "max-age=31536000", response.Header.Get("Strict-Transport-Security"))
	_, err = get(&tls.Config{RootCAs: pool, MaxVersion: tls.VersionTLS11})
	require.Error(t, err, "no TLS older than 1.2")
	plain, err := http.Get("http://" + listener.Addr().String() + "/livez")
	require.NoError(t, err)
	plain.Body.Close()
	require.Equal(t, 400, plain.StatusCode)

	// A renewed certificate is taken without a restart, a broken one is not.
	_, _, renewed := writeKeyPair(t, dir)
	later := time.Now().Add(time.Minute)
	require.NoError(t, os.Chtimes(certFile, later, later))
	ts.RecheckCertificate()
	_, err = get(&tls.Config{RootCAs: renewed})
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(certFile, []byte("nothing"), 0o600))
	ts.RecheckCertificate()
	_, err = get(&tls.Config{RootCAs: renewed})
	require.NoError(t, err)
	for name, change := range map[string]func(*api.Config){
		"broken": func(c *api.Config) { c.TLSCert, c.TLSKey = certFile, keyFile }, "half": func(c *api.Config) { c.TLSCert = certFile }, "absent": func(c *api.Config) { c.TLSCert, c.TLSKey = "/none", "/none" },
	} {
		cfg := api.DefaultConfig()
		change(&cfg)
		require.ErrorContains(t, cfg.Check(), "REGENT_TLS_", name)
	}
}

func TestKafkaClientsUseTheSameCertificate(t *testing.T) {
	t.Parallel()
	certFile, keyFile, pool := writeKeyPair(t, t.TempDir())
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.TLSCert, cfg.TLSKey = certFile, keyFile })
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go ts.ServeKafka(listener) // until the server stops
	ping := func(options ...kgo.Opt) error {
		client, err := kgo.NewClient(append(options, kgo.SeedBrokers(listener.Addr().String()))...)
		require.NoError(t, err)
		defer client.Close()
		return client.Ping(t.Context())
	}
	require.NoError(t, ping(kgo.DialTLSConfig(&tls.Config{RootCAs: pool})))
	require.Error(t, ping())
}
