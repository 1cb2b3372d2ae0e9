package api_test

import (
	"os/exec"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Imports run one way: cmd → api/regentserver → api, workers → db → sql. Inside api, a component may import db,
// ident, wire and the components listed for it. The test server may import anything.
func TestImportRules(t *testing.T) {
	t.Parallel()
	const services = "codec pool batch encryption notify pause metrics quota kv waiting"
	const all = services + " spool auth admission produce transact consume kafka following"
	layers := map[string]string{
		"cmd": "cmd server api workers db sql", "server": "api workers db",
		"api": "api db", "workers": "workers db", "db": "db sql", "sql": "sql", "docs": "api",
	}
	components := map[string]string{
		"quota": "pool", "encryption": "codec", "waiting": "metrics", "kv": "codec pool quota",
		"notify": "pool", "pause": "pool", "metrics": "pool", "auth": "codec pool",
		"consume": services, "produce": services + " spool", "transact": services + " produce payloadkey",
		"kafka": services + " auth admission", "httpapi": all, "components": all,
	}
	list := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "../...")
	out, err := list.Output()
	require.NoError(t, err)
	const module, testServer = "regent.local/regent/", "api/internal/apitest"
	require.Contains(t, string(out), module+"api/internal/produce")
	layer := func(pkg string) string {
		if pkg == "api/regentserver" {
			return "server"
		}
		return strings.Split(pkg, "/")[0]
	}
	for line := range strings.Lines(string(out)) {
		names := strings.Fields(line)
		pkg := strings.TrimPrefix(names[0], module)
		if pkg == testServer {
			continue
		}
		for _, name := range names[1:] {
			dep, ours := strings.CutPrefix(name, module)
			if !ours {
				continue
			}
			require.NotEqual(t, testServer, dep, "only tests may import it, not %s", pkg)
			require.NotEqual(t, "api/internal/ident", pkg, "it imports %s", dep)
			require.Contains(t, strings.Fields(layers[layer(pkg)]), layer(dep), "%s imports %s", pkg, dep)
			if layer(dep) == "api" && (pkg == "api/wire" || strings.HasPrefix(pkg, "api/internal/")) {
				require.Contains(t, strings.Fields("ident wire "+components[path.Base(pkg)]), path.Base(dep), "%s imports %s", pkg, dep)
			}
		}
	}
}
