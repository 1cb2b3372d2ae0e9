package deploy

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	plainsasl "github.com/twmb/franz-go/pkg/sasl/plain"
)

// defaultStopTimeout is the documented default of REGENT_STOP_TIMEOUT_MS.
const defaultStopTimeout = 10 * time.Second

// deployment is what one of the files says about running a server.
type deployment struct {
	// create returns a new container with the volumes that would survive from the previous one.
	create func() *container
	// url is the address of the API for clients.
	url string
	// kafkaPort is the published port for Kafka clients, or 0.
	kafkaPort int
	// probes are URLs that must respond with 200 whenever the server can accept a push.
	probes []string
	// grace is the time between SIGTERM and SIGKILL.
	grace time.Duration
	// withoutSpool means that pushes fail during an outage.
	withoutSpool bool
}

func (d deployment) start() (*container, *process) {
	c := d.create()
	server := c.start()
	for _, url := range append(d.probes, d.url+"/livez") {
		server.await(url, func() bool { return responds(url) })
	}
	return c, server
}

// run starts a server on an empty database and uses it. It then has a server with a spool accept a message during an
// outage, kills it, and expects its replacement to deliver the message.
func (d deployment) run(m *machine) {
	t := m.t
	c, server := d.start()
	require.Greater(t, d.grace, c.stopTimeout(), "running requests must be able to finish")
	const writable = 2
	require.NoError(t, syscall.Access(c.root+"/tmp", writable), "the archive needs /tmp")

	status, _ := request(t, plain, "POST", d.url+"/api/v1/push", "", pushBody("orders", `{"order":0}`))
	require.Equal(t, http.StatusUnauthorized, status)
	key := c.createKey("app", "--role", "read-write")
	c.pushPopAck(d.url, key, "orders")
	if d.kafkaPort != 0 {
		client, err := kgo.NewClient(kgo.SeedBrokers(fmt.Sprint("127.0.0.2:", d.kafkaPort)), kgo.SASL(plainsasl.Auth{User: "any", Pass: key}.AsMechanism()))
		require.NoError(t, err)
		defer client.Close()
		require.NoError(t, client.Ping(t.Context()))
	}

	m.stopPostgres()
	status, body := request(t, plain, "POST", d.url+"/api/v1/push", key, pushBody("orders", `{"order":2}`))
	if d.withoutSpool {
		require.Equal(t, http.StatusServiceUnavailable, status, body)
		m.startPostgres()
		server.await("the database", func() bool { return responds(d.url + "/readyz") })
		require.Zero(t, server.stop(syscall.SIGTERM), "exit code of %v", c.argv)
		return
	}
	require.Equal(t, http.StatusCreated, status, body)
	require.Contains(t, body, `"buffered"`)
	for _, url := range d.probes {
		require.True(t, responds(url), "%s during an outage", url)
	}
	server.stop(syscall.SIGKILL)
	c, server = d.start()
	m.startPostgres()
	server.await("the spooled message", func() bool {
		_, body := request(t, plain, "GET", d.url+"/api/v1/pop/queue/orders?consumerGroup=billing", key, "")
		return strings.Contains(body, `{"order":2}`)
	})
	require.Zero(t, server.stop(syscall.SIGTERM), "exit code of %v", c.argv)
}

func (c *container) stopTimeout() time.Duration {
	ms, set := c.env["REGENT_STOP_TIMEOUT_MS"]
	if !set {
		return defaultStopTimeout
	}
	timeout, err := time.ParseDuration(ms + "ms")
	require.NoError(c.t, err)
	return timeout
}

func (c *container) createKey(args ...string) string {
	c.t.Helper()
	var created struct{ Key string }
	out := c.regent("", append([]string{"key", "create", "-o", "json"}, args...)...)
	require.NoError(c.t, json.Unmarshal([]byte(out), &created))
	return created.Key
}

// pushPopAck uses the image's command-line client.
func (c *container) pushPopAck(url, key, queue string) {
	c.t.Helper()
	c.regent(`{"order":1}`, "push", queue, "-", "--url", url, "--token", key)
	message := c.regent("", "pop", queue, "--group", "billing", "--from", "all", "-o", "ndjson", "--url", url, "--token", key)
	require.Contains(c.t, message, `{"order":1}`)
	c.regent(message, "ack", "-", "--url", url, "--token", key)
}

func pushBody(queue, payload string) string {
	return `{"items":[{"queue":"` + queue + `","payload":` + payload + `}]}`
}

// plain keeps no connection to a server that a test kills, and ignores the machine's proxy settings.
var plain = &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: time.Minute}

func responds(url string) bool {
	response, err := plain.Get(url)
	return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
}

// request sends a request as a page of the same site would, so that a proxy which changes the host name is noticed.
func request(t *testing.T, client *http.Client, method, url, key, body string) (int, string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
	require.NoError(t, err)
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Origin", r.URL.Scheme+"://"+r.URL.Host)
	if key != "" {
		r.Header.Set("Authorization", "Bearer "+key)
	}
	response, err := client.Do(r)
	require.NoError(t, err)
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	return response.StatusCode, string(text)
}
