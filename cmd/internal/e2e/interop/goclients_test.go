package interop

import "testing"

// testGoClients runs the tests of kafka-go and sarama. They mostly wait, so all run at once.
func testGoClients(t *testing.T, r *installation) {
	t.Log(run(t, "", []string{"REGENT_TEST_BROKER=" + r.open, "REGENT_TEST_BROKER_DSN=" + r.dsn},
		"go", "-C", "goclients", "test", "-vet=off", "-count=1", "-parallel=16", "."))
}
