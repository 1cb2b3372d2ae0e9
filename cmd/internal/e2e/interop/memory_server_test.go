package interop

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	saslplain "github.com/twmb/franz-go/pkg/sasl/plain"
	"go.yaml.in/yaml/v3"

	"regent.local/regent/db/dbtest/loopback"
)

// pod is a server with the arguments, environment and memory limit of docs/deploy/kubernetes.yaml, and an empty database.
type pod struct {
	*process
	address, key string
	limit        int
	topics       kadm.CreateTopicResponses
}

type container struct {
	Args      []string
	Env       []struct{ Name, Value string }
	Resources struct{ Limits struct{ Memory string } }
}

func readManifest(t *testing.T) container {
	manifest, err := os.ReadFile("../../../../docs/deploy/kubernetes.yaml")
	require.NoError(t, err)
	for documents := yaml.NewDecoder(bytes.NewReader(manifest)); ; {
		var object struct {
			Spec struct {
				Template struct {
					Spec struct{ Containers []container }
				}
			}
		}
		require.NoError(t, documents.Decode(&object))
		if containers := object.Spec.Template.Spec.Containers; len(containers) > 0 {
			return containers[0]
		}
	}
}

func startPod(t *testing.T, r *installation) *pod {
	manifest, program, web := readManifest(t), filepath.Join(r.bin, "regent"), loopback.Address(t)
	require.Equal(t, "1Gi", manifest.Resources.Limits.Memory)
	p := &pod{address: loopback.Address(t), limit: 1 << 30}
	r.exec(t, "CREATE DATABASE pod")
	dsn := r.dsn + "&dbname=pod"

	env := []string{"QUEEN_STMT_TIMEOUT_MS=0"} // millions of records take long on a busy machine
	for _, variable := range manifest.Env {
		env = append(env, variable.Name+"="+variable.Value)
	}
	_, kafkaPort, _ := net.SplitHostPort(p.address)
	_, webPort, _ := net.SplitHostPort(web)
	env = append(env, "DATABASE_URL="+dsn, "PORT="+webPort, "REGENT_KAFKA_PORT="+kafkaPort, "REGENT_KAFKA_ADVERTISED="+p.address)
	p.process = start(t, env, slices.Concat(limitMemory(t, p.limit), []string{program}, manifest.Args)...)
	p.await("the server", func() bool {
		response, err := http.Get("http://" + web + "/readyz")
		return err == nil && response.Body.Close() == nil && response.StatusCode == http.StatusOK
	})
	var made struct{ Key string }
	require.NoError(t, json.Unmarshal([]byte(run(t, "", nil, program, "key", "create", "clients", "--role", "admin", "--dsn", dsn)), &made))
	p.key = made.Key
	return p
}

// limitMemory creates a control group below that of the test, and returns the start of a command line that runs a
// program in it. It returns nothing if the machine does not allow that.
func limitMemory(t *testing.T, bytes int) []string {
	groups, _ := os.ReadFile("/proc/self/cgroup")
	for _, version := range []struct{ line, root, limitFile, swapFile string }{
		{`(?m)^\d+:memory:(.*)$`, "/sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.swappiness"},
		{`(?m)^0::(.*)$`, "/sys/fs/cgroup", "memory.max", "memory.swap.max"},
	} {
		own := regexp.MustCompile(version.line).FindSubmatch(groups)
		if own == nil {
			continue
		}
		dir := filepath.Join(version.root, string(own[1]), fmt.Sprint("regent-test-", os.Getpid()))
		if _, err := os.Stat(filepath.Join(dir, "..", "cgroup.procs")); err != nil || os.Mkdir(dir, 0o755) != nil {
			continue
		}
		t.Cleanup(func() { assert.NoError(t, os.Remove(dir)) })
		if os.WriteFile(filepath.Join(dir, version.limitFile), []byte(strconv.Itoa(bytes)), 0) == nil {
			_ = os.WriteFile(filepath.Join(dir, version.swapFile), []byte("0"), 0) // missing without swap
			t.Logf("the kernel limits the server to %d MiB", bytes>>20)
			return []string{"sh", "-c", `echo $$ >"$0/cgroup.procs" && exec "$@"`, dir}
		}
	}
	t.Log("no memory control group can be created here, so the test only measures the server's memory")
	return nil
}

func (p *pod) connect(options ...kgo.Opt) *kgo.Client {
	client, err := kgo.NewClient(append(options, kgo.SeedBrokers(p.address), kgo.SASL(saslplain.Auth{User: "any", Pass: p.key}.AsMechanism()),
		kgo.RequestTimeoutOverhead(patience), kgo.RetryTimeout(patience), kgo.BrokerMaxReadBytes(1<<30))...)
	require.NoError(p.t, err)
	return client
}

// peakMemory returns the most bytes that the server has had in memory. It ends the test if the server has been killed.
func (p *pod) peakMemory(after string) (kib int) {
	status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	_, line, _ := strings.Cut(string(status), "VmHWM:")
	_, err := fmt.Sscan(line, &kib)
	require.NoError(p.t, err, "the server did not survive %s", after)
	require.Less(p.t, kib<<10, p.limit, after)
	return kib << 10
}
