package deploy

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

type composeService struct {
	Build       struct{ Context, Dockerfile string }
	Command     []string
	Environment map[string]string
	Ports       []composePort
	Volumes     []struct{ Type, Source, Target string }
	Healthcheck struct{ Test []string }
	Grace       string `json:"stop_grace_period"`
}

type composePort struct {
	HostIP    string `json:"host_ip"`
	Published string
	Target    int
}

func TestCompose(t *testing.T) {
	m := newMachine(t)
	// The password would need escaping in a URL.
	secrets := []string{"POSTGRES_PASSWORD=p@ss/w:rd #1", "QUEEN_ENCRYPTION_KEY=" + encryptionKey}
	var project struct{ Services map[string]composeService }
	out := tool(t, secrets, "docker-compose", "--file", files+"compose.yaml", "config", "--format", "json")
	require.NoError(t, json.Unmarshal([]byte(out), &project))
	regent, postgres := project.Services["regent"], project.Services["postgres"]
	require.Equal(t, []composePort{{"127.0.0.1", "5432", 5432}}, postgres.Ports)
	require.FileExists(t, filepath.Join(regent.Build.Context, regent.Build.Dockerfile))
	require.FileExists(t, filepath.Join(regent.Build.Context, "go.mod"))

	m.image.addFile(t, "/etc/hosts", "127.0.0.1 postgres\n")
	m.createDatabase(postgres.Environment["POSTGRES_DB"], postgres.Environment["POSTGRES_USER"], postgres.Environment["POSTGRES_PASSWORD"])
	check := postgres.Healthcheck.Test
	require.Equal(t, "CMD", check[0])
	tool(t, nil, append([]string{filepath.Join(m.postgres.BinDir(), check[1])}, check[2:]...)...)

	grace, err := time.ParseDuration(regent.Grace)
	require.NoError(t, err)
	named := map[string]string{}
	deployment{
		url: fmt.Sprintf("http://127.0.0.2:%d", regent.Ports[0].Target), grace: grace, kafkaPort: regent.Ports[1].Target,
		create: func() *container {
			c := m.newContainer(regent.Environment, regent.Command...)
			for _, v := range regent.Volumes {
				require.Equal(t, "volume", v.Type)
				if v.Source == "" || named[v.Source] == "" {
					// Docker gives a new volume the owner and mode of the image's directory.
					var dir syscall.Stat_t
					require.NoError(t, syscall.Stat(c.root+v.Target, &dir))
					named[v.Source] = newVolume(t, dir.Uid, dir.Gid, dir.Mode)
				}
				c.mount(named[v.Source], v.Target)
			}
			return c
		},
	}.run(m)
}
