package interop

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/loopback"
)

// apacheSettings has the node id and the defaults of Regent.
const apacheSettings = `process.roles=broker,controller
node.id=0
controller.quorum.voters=0@%[3]s
listeners=PLAINTEXT://%[1]s,SASL_PLAINTEXT://%[2]s,CONTROLLER://%[3]s
controller.listener.names=CONTROLLER
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=PLAIN,OAUTHBEARER
listener.name.sasl_plaintext.oauthbearer.sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="any";
listener.name.sasl_plaintext.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required user_any="%[4]s";
log.dirs=%[5]s
num.partitions=4
log.retention.ms=-1
offsets.topic.num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
transaction.abort.timed.out.transaction.cleanup.interval.ms=100
group.consumer.assignment.interval.ms=0
group.consumer.assignor.offload.enable=false
group.consumer.heartbeat.interval.ms=200
group.consumer.min.heartbeat.interval.ms=200
group.consumer.session.timeout.ms=300000
group.consumer.max.session.timeout.ms=300000
group.initial.rebalance.delay.ms=0
broker.session.timeout.ms=300000
initial.broker.registration.timeout.ms=300000
`

// startApache starts an Apache Kafka that accepts key as a password.
func startApache(t *testing.T, key string) broker {
	b, dir := broker{loopback.Address(t), loopback.Address(t), key}, t.TempDir()
	settings := filepath.Join(dir, "server.properties")
	require.NoError(t, os.WriteFile(settings, fmt.Appendf(nil, apacheSettings, b.open, b.sasl, loopback.Address(t), key, dir+"/data"), 0o600))
	run(t, "", nil, java("", "kafka.tools.StorageTool", "format", "-t", "cmVnZW50LW9yYWNsZS0wMQ", "-c", settings, "--feature", "share.version=0")...)
	apache := start(t, nil, java("", "kafka.Kafka", settings)...)
	for _, address := range []string{b.open, b.sasl} {
		apache.await("Apache Kafka", func() bool {
			conn, err := net.Dial("tcp", address)
			return err == nil && conn.Close() == nil
		})
	}
	return b
}
