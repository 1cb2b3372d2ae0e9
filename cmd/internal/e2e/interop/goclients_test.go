package interop

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/embedded"
)

// testGoClients runs the tests of kafka-go and sarama. They mostly wait, so all run at once.
func testGoClients(t *testing.T, r *installation) {
	bin, err := embedded.FindBinaries("") // for psql
	require.NoError(t, err)
	t.Log(run(t, "", []string{"REGENT_TEST_BROKER=" + r.open, "REGENT_TEST_BROKER_DSN=" + r.dsn, "PATH=" + os.Getenv("PATH") + ":" + bin},
		"go", "-C", "goclients", "test", "-vet=off", "-count=1", "-parallel=16", "."))
}
