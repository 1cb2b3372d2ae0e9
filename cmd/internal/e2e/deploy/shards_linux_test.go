package deploy

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

const (
	acme    = "a0000000-0000-4000-8000-000000000001"
	globex  = "a0000000-0000-4000-8000-000000000002"
	initech = "a0000000-0000-4000-8000-000000000003"
)

// shard is one installation.
type shard struct {
	*container
	server *process
}

// startShard starts one of the two servers that the configuration lists, so nginx must pass over the other.
func startShard(m *machine, name, address string) shard {
	c := m.newContainer(map[string]string{
		"DATABASE_URL": m.createDatabase(name, name, "secret"), "REGENT_API_KEYS": "true", "QUEEN_BIND_ADDR": address,
	}, "serve", "--migrate")
	s := shard{c, c.start()}
	s.server.await("readiness", func() bool { return responds("http://" + address + ":6632/readyz") })
	return s
}

// queues returns the queues in the shard's database as "tenant name".
func (s shard) queues() []string {
	conn, err := pgx.Connect(s.t.Context(), s.env["DATABASE_URL"])
	require.NoError(s.t, err)
	defer conn.Close(s.t.Context())
	rows, _ := conn.Query(s.t.Context(), `SELECT tenant_id || ' ' || name FROM queen.queues ORDER BY 1`)
	queues, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(s.t, err)
	return queues
}

func TestShardsBehindNginx(t *testing.T) {
	m := newMachine(t)
	tool(t, nil, "ip", "address", "replace", "192.0.2.1/24", "dev", "lo")
	a, b := startShard(m, "a", "192.0.2.11"), startShard(m, "b", "192.0.2.22")
	acmeKey := a.createKey("app", "--role", "read-write", "--tenant", acme)
	globexKey := a.createKey("app", "--role", "read-write", "--tenant", globex)
	initechKey := b.createKey("app", "--role", "read-write", "--tenant", initech)

	client, certificate := startNginx(t)
	m.image.addFile(t, "/etc/ssl/certs/private.crt", certificate)
	m.image.addFile(t, "/etc/hosts", "127.0.0.1 acme.queue.example.com globex.queue.example.com initech.queue.example.com\n")
	site := func(tenant string) string { return "https://" + tenant + ".queue.example.com" }
	push := func(tenant, key, queue, payload string) int {
		status, _ := request(t, client, "POST", site(tenant)+"/api/v1/push", key, pushBody(queue, payload))
		return status
	}

	// These also show that the image's program trusts the certificates in /etc/ssl/certs.
	user := m.newContainer(nil)
	user.pushPopAck(site("acme"), acmeKey, "orders")
	user.pushPopAck(site("globex"), globexKey, "orders")
	user.pushPopAck(site("initech"), initechKey, "eu/orders")

	large := `"` + strings.Repeat("x", 2<<20) + `"` // nginx's default limit is 1 MiB.
	require.Equal(t, http.StatusCreated, push("acme", acmeKey, "orders", large))
	const pop = "/api/v1/pop/queue/orders?consumerGroup=billing"
	status, _ := request(t, client, "GET", site("globex")+pop, globexKey, "")
	require.Equal(t, http.StatusNoContent, status, "another tenant of the same shard")
	_, body := request(t, client, "GET", site("acme")+pop+"&wait=true", acmeKey, "")
	require.True(t, strings.Contains(body, large))

	require.Equal(t, http.StatusUnauthorized, push("initech", acmeKey, "misrouted", "1"))
	require.Equal(t, http.StatusMisdirectedRequest, push("unlisted", acmeKey, "misrouted", "1"))
	require.Equal(t, []string{acme + " orders", globex + " orders"}, a.queues())
	require.Equal(t, []string{initech + " eu/orders"}, b.queues())

	require.Zero(t, b.server.stop(syscall.SIGTERM))
	require.Equal(t, http.StatusBadGateway, push("initech", initechKey, "eu/orders", "1"))
	require.Equal(t, http.StatusCreated, push("acme", acmeKey, "orders", "1"))
}

// startNginx runs the manual's configuration. It returns a client that sends everything there, and the certificate.
func startNginx(t *testing.T) (*http.Client, string) {
	t.Helper()
	dir := t.TempDir()
	certificate := writeCertificate(t, filepath.Join(dir, "tls", "queue.example.com"))
	shards, err := filepath.Abs(files + "shards.nginx.conf")
	require.NoError(t, err)
	config := fmt.Sprintf("daemon off; master_process off; user root; pid %q; events {}", dir+"/pid")
	config += fmt.Sprintf(" http { access_log off; include %q;", shards)
	for _, kind := range []string{"client_body", "proxy", "fastcgi", "uwsgi", "scgi"} {
		config += fmt.Sprintf(" %s_temp_path %q;", kind, filepath.Join(dir, kind))
	}
	require.NoError(t, os.WriteFile(dir+"/nginx.conf", []byte(config+" }"), 0o600))
	nginx := startProcess(t, toolCommand(t, "nginx", "-e", "stderr", "-g", "error_log stderr;", "-c", dir+"/nginx.conf"))

	dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("tcp", "127.0.0.1:443") }
	nginx.await("its port", func() bool {
		conn, err := dial(t.Context(), "", "")
		return err == nil && conn.Close() == nil
	})
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(certificate))
	return &http.Client{Transport: &http.Transport{DialContext: dial, TLSClientConfig: &tls.Config{RootCAs: roots}}}, certificate
}

// writeCertificate writes a self-signed certificate to base.crt and its key to base.key, and returns the certificate.
func writeCertificate(t *testing.T, base string) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{"*.queue.example.com"}, NotAfter: time.Now().Add(24 * time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	require.NoError(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	require.NoError(t, err)
	certificate := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	require.NoError(t, os.MkdirAll(filepath.Dir(base), 0o700))
	require.NoError(t, os.WriteFile(base+".crt", certificate, 0o600))
	require.NoError(t, os.WriteFile(base+".key", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}), 0o600))
	return string(certificate)
}
