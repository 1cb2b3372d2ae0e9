package interop

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
)

// patience ends a wait only if something hangs.
const patience = 5 * time.Minute

// peers is the directory that .tools/install/kafka has filled.
var peers = os.Getenv("REGENT_TEST_KAFKA_DIR")

// TestKcat is the short run. It needs no other client.
func TestKcat(t *testing.T) {
	if os.Getenv("REGENT_TEST_KAFKA") == "" {
		t.Skip("run make test-kafka")
	}
	r := startRegent(t)
	t.Run("Client", func(t *testing.T) { testClient(t, r, allCodecs, kcat(t, r)) })
	t.Run("Example", func(t *testing.T) { testExample(t, r) })
}

func needPeers(t *testing.T) {
	if peers == "" {
		t.Skip("run make test-kafka-all")
	}
}

func TestKafka(t *testing.T) {
	dbtest.Long(t)
	needPeers(t)
	r := startRegent(t)
	// The first tests have short deadlines of their own and the second fills the machine, so nothing runs beside them.
	t.Run("Franz", func(t *testing.T) { testFranz(t, r) })
	t.Run("Memory", func(t *testing.T) { testMemory(t, r) })
	for name, test := range map[string]func(*testing.T, *installation){
		"Comparison": testComparison, "Clients": testClients, "Producers": testProducers,
		"Streams": testStreams, "Connect": testConnect, "Tools": testTools, "Spring": testSpring, "GoClients": testGoClients,
		"Members": testMembers,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, r)
		})
	}
}

// broker has an address without authentication, and one at which key is the password.
type broker struct{ open, sasl, key string }

// installation is three servers of bin/regent on one database. The third has API keys and TLS.
type installation struct {
	broker
	tls, certificate string
	bin, dir         string
	url, dsn         string
	client           *kgo.Client
	admin            *kadm.Client
}

func startRegent(t *testing.T) *installation {
	r := &installation{open: loopback.Address(t), sasl: loopback.Address(t), tls: strings.Replace(loopback.Address(t), "127.0.0.1", "localhost", 1)}
	var err error
	r.bin, err = filepath.Abs("../../../../bin")
	require.NoError(t, err)
	r.dir, err = clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(r.dir) })
	program := filepath.Join(r.bin, "regent")
	launch := func(address string, env []string, args ...string) *clitest.Server {
		cmd := exec.Command(program, append(args, "--port", "0")...)
		_, port, _ := net.SplitHostPort(address)
		cmd.Dir, cmd.Env = r.dir, append(append(clitest.Program(t).Env, env...), "REGENT_KAFKA_PORT="+port, "DB_POOL_SIZE=8",
			"REGENT_KAFKA_HEARTBEAT_INTERVAL_MS=200", "REGENT_KAFKA_SESSION_TIMEOUT_MS=300000")
		server := clitest.LaunchCmd(t, cmd)
		t.Cleanup(func() {
			if server.Signal(t, syscall.SIGTERM); t.Failed() {
				t.Logf("the log of %s:\n%s", address, tail(server.ErrOut.String()))
			}
		})
		return server
	}
	dev := launch(r.open, nil, "dev")
	dev.Dir = filepath.Join(r.dir, ".regent")
	r.url, r.dsn = dev.URL, dev.DSN(t)
	var made struct{ Key string }
	out := run(t, "", nil, program, "key", "create", "clients", "--role", "read-write", "--dsn", r.dsn)
	require.NoError(t, json.Unmarshal([]byte(out), &made))
	r.key, r.certificate = made.Key, writeCertificate(t)
	launch(r.sasl, []string{"REGENT_API_KEYS=true"}, "serve", "--dsn", r.dsn)
	launch(r.tls, []string{"REGENT_API_KEYS=true", "REGENT_TLS_CERT=" + r.certificate, "REGENT_TLS_KEY=" + r.certificate + ".key"},
		"serve", "--dsn", r.dsn)
	r.client = r.newClient(t, kgo.MetadataMinAge(10*time.Millisecond)) // so that a topic is seen as soon as it exists
	r.admin = kadm.NewClient(r.client)
	return r
}

// writeCertificate returns the path of a self-signed certificate without an IP address. That of its key has the suffix .key.
func writeCertificate(t *testing.T) string {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "localhost"}, DNSNames: []string{"localhost"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour),
	}
	public, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	require.NoError(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "server.pem")
	require.NoError(t, os.WriteFile(path, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: public}), 0o600))
	require.NoError(t, os.WriteFile(path+".key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600))
	return path
}

func manual(t *testing.T, path string) string {
	page, err := os.ReadFile("../../../../docs/" + path)
	require.NoError(t, err)
	return string(page)
}
