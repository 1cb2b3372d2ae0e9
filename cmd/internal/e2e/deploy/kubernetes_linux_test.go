package deploy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// manifest has the fields of all kinds that the test acts on.
type manifest struct {
	Kind     string
	Metadata metadata
	Spec     struct {
		Selector    map[string]any
		Ports       []struct{ TargetPort string }
		ServiceName string
		Template    struct {
			Metadata metadata
			Spec     pod
		}
		VolumeClaimTemplates []struct{ Metadata metadata }
	}
}

type metadata struct {
	Name   string
	Labels map[string]any
}

type pod struct {
	TerminationGracePeriodSeconds int
	SecurityContext               struct{ RunAsUser, RunAsGroup, FSGroup uint32 }
	Volumes                       []metadata
	Containers                    []podContainer
}

type podContainer struct {
	Args  []string
	Env   []struct{ Name, Value string }
	Ports []struct {
		Name          string
		ContainerPort int
	}
	StartupProbe, LivenessProbe, ReadinessProbe probe
	Lifecycle                                   struct {
		PreStop struct{ Sleep struct{ Seconds int } }
	}
	VolumeMounts []struct{ Name, MountPath string }
}

type probe struct {
	HTTPGet struct{ Path, Port string }
}

// url returns the address of a named port. A pod is not reached through 127.0.0.1.
func (c podContainer) url(t *testing.T, port string) string {
	t.Helper()
	return fmt.Sprintf("http://127.0.0.2:%d", c.port(t, port))
}

func (c podContainer) port(t *testing.T, name string) int {
	t.Helper()
	for _, p := range c.Ports {
		if p.Name == name {
			return p.ContainerPort
		}
	}
	t.Fatalf("the container has no port %q", name)
	return 0
}

// readManifests returns the objects of a file by "Kind/name".
func readManifests(t *testing.T, path string) map[string]manifest {
	t.Helper()
	objects := map[string]manifest{}
	for documents := yaml.NewDecoder(bytes.NewReader(read(t, path))); ; {
		var document any
		err := documents.Decode(&document)
		if err == io.EOF {
			return objects
		}
		require.NoError(t, err)
		text, err := json.Marshal(document) // JSON matches field names without tags.
		require.NoError(t, err)
		var m manifest
		require.NoError(t, json.Unmarshal(text, &m))
		objects[m.Kind+"/"+m.Metadata.Name] = m
	}
}

func TestKubernetes(t *testing.T) { runManifests(t, "kubernetes.yaml", "Deployment") }

func TestKubernetesWithSpools(t *testing.T) { runManifests(t, "kubernetes-spool.yaml", "StatefulSet") }

func runManifests(t *testing.T, name, kind string) {
	m, path := newMachine(t), files+name
	objects := readManifests(t, path)
	// The validator only warns about a kind that it does not know, so count what it accepted.
	report := tool(t, nil, "kubernetes-validate", "--strict", path)
	require.Equal(t, len(objects), strings.Count(report, "INFO"), report)

	set := objects[kind+"/regent"].Spec
	pod := set.Template.Spec
	require.Len(t, pod.Containers, 1)
	spec, labels := pod.Containers[0], set.Template.Metadata.Labels
	require.Equal(t, labels, set.Selector["matchLabels"])
	require.Equal(t, labels, objects["PodDisruptionBudget/regent"].Spec.Selector["matchLabels"])
	service := objects["Service/regent"].Spec
	require.Equal(t, labels, service.Selector)

	env := map[string]string{"DATABASE_URL": m.createDatabase("app", "app", "secret")}
	if kind == "StatefulSet" {
		require.Equal(t, labels, objects["Service/"+set.ServiceName].Spec.Selector)
		env["QUEEN_ENCRYPTION_KEY"] = encryptionKey
	}
	for _, e := range spec.Env {
		env[e.Name] = e.Value
	}
	// A new volume belongs to root, and only fsGroup lets the pod write to it.
	claims := map[string]string{}
	for _, claim := range set.VolumeClaimTemplates {
		claims[claim.Metadata.Name] = newVolume(t, 0, pod.SecurityContext.FSGroup, 0o2775)
	}
	d := deployment{
		withoutSpool: len(claims) == 0,
		kafkaPort:    spec.port(t, service.Ports[1].TargetPort),
		url:          spec.url(t, service.Ports[0].TargetPort),
		grace:        time.Duration(pod.TerminationGracePeriodSeconds-spec.Lifecycle.PreStop.Sleep.Seconds) * time.Second,
		create: func() *container {
			c := m.newContainer(env, spec.Args...)
			c.uid, c.gid = pod.SecurityContext.RunAsUser, pod.SecurityContext.RunAsGroup
			for _, v := range spec.VolumeMounts {
				volume, persistent := claims[v.Name]
				if !persistent {
					require.True(t, slices.ContainsFunc(pod.Volumes, func(m metadata) bool { return m.Name == v.Name }), v.Name)
					volume = newVolume(t, 0, 0, 0o777)
				}
				c.mount(volume, v.MountPath)
			}
			return c
		},
	}
	for _, p := range []probe{spec.StartupProbe, spec.LivenessProbe, spec.ReadinessProbe} {
		d.probes = append(d.probes, spec.url(t, p.HTTPGet.Port)+p.HTTPGet.Path)
	}
	d.run(m)
}
