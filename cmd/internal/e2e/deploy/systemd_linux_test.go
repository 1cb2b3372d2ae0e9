package deploy

import (
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"gopkg.in/ini.v1"
)

func TestSystemd(t *testing.T) {
	m := newMachine(t)
	const unit = files + "regent.service"
	// The check looks for the program where "make install PREFIX=/usr/local" puts it, as the image does.
	t.Run("verify", func(t *testing.T) {
		bind(t, m.image.root+"/usr/local/bin", "/usr/local/bin")
		require.Empty(t, tool(t, nil, "systemd-analyze", "verify", "--recursive-errors=no", unit))
	})

	parsed, err := ini.ShadowLoad(unit)
	require.NoError(t, err)
	service := parsed.Section("Service")
	require.True(t, service.Key("DynamicUser").MustBool())
	require.NotEmpty(t, service.Key("EnvironmentFile").String())
	env := map[string]string{"DATABASE_URL": m.createDatabase("app", "app", "secret"), "QUEEN_ENCRYPTION_KEY": encryptionKey}
	for _, pair := range service.Key("Environment").ValueWithShadows() {
		name, value, _ := strings.Cut(pair, "=")
		env[name] = value
	}
	mode, err := strconv.ParseUint(service.Key("StateDirectoryMode").String(), 8, 32)
	require.NoError(t, err)
	const dynamicUser = 61184
	state := newVolume(t, dynamicUser, dynamicUser, uint32(mode))
	deployment{
		url: "http://127.0.0.1:6632", grace: time.Duration(service.Key("TimeoutStopSec").MustInt()) * time.Second,
		create: func() *container {
			c := m.newContainer(nil)
			c.argv, c.uid, c.gid = strings.Fields(service.Key("ExecStart").String()), dynamicUser, dynamicUser
			c.env = env // A service has none of the image's variables.
			c.env["PATH"] = "/usr/local/bin"
			c.mount(state, filepath.Join("/var/lib", service.Key("StateDirectory").String()))
			c.mount(newVolume(t, 0, 0, 0o1777), "/tmp")
			return c
		},
	}.run(m)
}
