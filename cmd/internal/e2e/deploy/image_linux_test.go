package deploy

import (
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestImage(t *testing.T) {
	m := newMachine(t)
	c := m.newContainer(map[string]string{"DATABASE_URL": m.createDatabase("app", "app", "secret"), "TZ": "Asia/Kathmandu"})

	out, err := c.command(c.argv...).CombinedOutput()
	require.Error(t, err)
	require.Contains(t, string(out), "REGENT_API_KEYS=true", "the image must not serve without authentication")

	out, err = c.command("regent", "migrate", "up").CombinedOutput()
	require.NoError(t, err, "%s", out)
	require.Contains(t, string(out), "+05:45", "the log uses TZ")

	// Another address than 127.0.0.1, like that of a container.
	const url = "http://127.0.0.2:6632"
	c.env["REGENT_API_KEYS"] = "true"
	server := c.start()
	server.await("readiness", func() bool { return responds(url + "/readyz") })
	c.pushPopAck(url, c.createKey("app", "--role", "read-write"), "orders")
	require.Zero(t, server.stop(syscall.SIGTERM))
}
