package integration

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/binary"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/golang-jwt/jwt/v5"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

func withKeys(c *api.Config) { c.APIKeys = true }

// logIn returns a connection that has sent a password, and the error of that.
func (b *broker) logIn(password string) (socket, string) {
	b.T.Helper()
	s := b.dial()
	require.Zero(b.T, ask[*kmsg.SASLHandshakeResponse](s, &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"}).ErrorCode)
	return s, named(ask[*kmsg.SASLAuthenticateResponse](s, &kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte("\x00any\x00" + password)}).ErrorCode)
}

// errorsIn returns the errors that a response has at any level.
func errorsIn(v reflect.Value) (found []string) {
	switch v = reflect.Indirect(v); v.Kind() {
	case reflect.Struct:
		if code := v.FieldByName("ErrorCode"); code.IsValid() && code.Int() != 0 {
			found = append(found, named(int16(code.Int())))
		}
		for _, field := range v.Fields() {
			found = append(found, errorsIn(field)...)
		}
	case reflect.Slice:
		for i := range v.Len() {
			found = append(found, errorsIn(v.Index(i))...)
		}
	}
	return found
}

// accessCase is a request about the topic t or the group g.
type accessCase struct {
	request     kmsg.Request
	roles       []string // beside admin
	otherTenant string   // the error for the administrator of another tenant
}

var (
	readers  = []string{"read-only", "read-write"}
	writers  = []string{"write-only", "read-write"}
	managers = []string{"read-write"}
	everyone = []string{"read-only", "write-only", "read-write"}
)

func accessCases(x *transactor) []accessCase {
	const unknown, unmapped = "UNKNOWN_TOPIC_OR_PARTITION", "INVALID_PRODUCER_ID_MAPPING"
	return []accessCase{
		{&kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: new("t")}}}, everyone, unknown},
		{&kmsg.DescribeClusterRequest{Version: 1, EndpointType: 1}, everyone, ""},
		{&kmsg.InitProducerIDRequest{Version: 4}, writers, ""},
		{produceRequest("t", 0, encodeBatch(notIdempotent, "1")), writers, unknown},
		{&kmsg.InitProducerIDRequest{Version: 4, TransactionalID: new("other"), TransactionTimeoutMillis: 1, ProducerID: -1, ProducerEpoch: -1}, writers, ""},
		{x.addRequest("t", 0), writers, unknown},
		{x.produceRequest("t", 0, "1"), writers, unknown},
		{x.addOffsetsRequest(), managers, unmapped},
		{x.offsetRequest(0), managers, unmapped},
		{x.endRequest(false), writers, unmapped},
		{&kmsg.ListTransactionsRequest{Version: 1}, everyone, ""},
		{&kmsg.DescribeTransactionsRequest{TransactionalIDs: []string{x.name}}, everyone, "TRANSACTIONAL_ID_NOT_FOUND"},
		{describeProducersRequest("t", 0), readers, unknown},
		{fetchRequest("t", 0), readers, unknown},
		{&kmsg.ListOffsetsRequest{Version: 6, Topics: []kmsg.ListOffsetsRequestTopic{{Topic: "t", Partitions: []kmsg.ListOffsetsRequestTopicPartition{{}}}}}, readers, unknown},
		{&kmsg.DescribeLogDirsRequest{Version: 4}, readers, ""},
		{&kmsg.DescribeConfigsRequest{Version: 4, Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "t"}}}, readers, unknown},
		{&kmsg.IncrementalAlterConfigsRequest{Version: 1, Resources: []kmsg.IncrementalAlterConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "t"}}}, managers, unknown},
		{&kmsg.AlterConfigsRequest{Version: 2, Resources: []kmsg.AlterConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: "t"}}}, managers, unknown},
		{&kmsg.CreateTopicsRequest{Version: 7, ValidateOnly: true, Topics: []kmsg.CreateTopicsRequestTopic{{Topic: "new", NumPartitions: 1}}}, managers, ""},
		{&kmsg.CreatePartitionsRequest{Version: 3, ValidateOnly: true, Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: "t", Count: 2}}}, managers, unknown},
		{&kmsg.FindCoordinatorRequest{Version: 3, CoordinatorKey: "g"}, everyone, ""},
		{commitRequest("g"), managers, unknown},
		{offsetRequest(7, "g"), readers, ""},
		{&kmsg.DescribeGroupsRequest{Version: 5, Groups: []string{"g"}}, readers, ""},
		{&kmsg.ListGroupsRequest{Version: 4}, readers, ""},
		{&kmsg.OffsetDeleteRequest{Group: "g"}, nil, "GROUP_ID_NOT_FOUND"},
		{&kmsg.DeleteGroupsRequest{Version: 2, Groups: []string{"g"}}, nil, "GROUP_ID_NOT_FOUND"},
		{joinRequest(7), managers, "MEMBER_ID_REQUIRED"},
		{&kmsg.SyncGroupRequest{Version: 5, Group: "g", ProtocolType: new("consumer"), Protocol: new("range")}, managers, "UNKNOWN_MEMBER_ID"},
		{&kmsg.HeartbeatRequest{Version: 4, Group: "g"}, managers, "UNKNOWN_MEMBER_ID"},
		{&kmsg.ConsumerGroupHeartbeatRequest{Version: 1, Group: "g", MemberID: "m", MemberEpoch: 1}, managers, "UNKNOWN_MEMBER_ID"},
		{&kmsg.ConsumerGroupDescribeRequest{Version: 1, Groups: []string{"g"}}, readers, "GROUP_ID_NOT_FOUND"},
		{&kmsg.LeaveGroupRequest{Version: 2, Group: "g"}, managers, "UNKNOWN_MEMBER_ID"},
		{&kmsg.DescribeACLsRequest{Version: 3}, everyone, "SECURITY_DISABLED"},
		{&kmsg.CreateACLsRequest{Version: 3, Creations: []kmsg.CreateACLsRequestCreation{{}}}, everyone, "SECURITY_DISABLED"},
		{&kmsg.DeleteACLsRequest{Version: 3, Filters: []kmsg.DeleteACLsRequestFilter{{}}}, everyone, "SECURITY_DISABLED"},
		{&kmsg.DescribeClientQuotasRequest{}, everyone, ""},
		{&kmsg.AlterClientQuotasRequest{Entries: []kmsg.AlterClientQuotasRequestEntry{{}}}, everyone, "INVALID_REQUEST"},
		{&kmsg.DescribeUserSCRAMCredentialsRequest{Users: []kmsg.DescribeUserSCRAMCredentialsRequestUser{{}}}, everyone, "RESOURCE_NOT_FOUND"},
		{&kmsg.AlterUserSCRAMCredentialsRequest{Upsertions: []kmsg.AlterUserSCRAMCredentialsRequestUpsertion{{}}}, everyone, "UNSUPPORTED_SASL_MECHANISM"},
		{&kmsg.ListPartitionReassignmentsRequest{}, everyone, ""},
		{&kmsg.AlterPartitionAssignmentsRequest{Topics: []kmsg.AlterPartitionAssignmentsRequestTopic{{
			Topic: "t", Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{}},
		}}}, everyone, "INVALID_REPLICA_ASSIGNMENT"},
		{&kmsg.ElectLeadersRequest{Topics: []kmsg.ElectLeadersRequestTopic{{Topic: "t", Partitions: []int32{0}}}}, everyone, "ELECTION_NOT_NEEDED"},
		{&kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: "g"}, everyone, "UNSUPPORTED_VERSION"},
		{&kmsg.DeleteRecordsRequest{Version: 2, Topics: []kmsg.DeleteRecordsRequestTopic{{Topic: "t", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{}}}}}, nil, unknown},
		{&kmsg.DeleteTopicsRequest{Version: 5, TopicNames: []string{"t"}}, nil, unknown},
	}
}

func TestEveryRequestWithEachRoleAndAsAnotherTenant(t *testing.T) {
	t.Parallel()
	b := newBroker(t, withKeys)
	b.createTopic("t", 1)
	sockets := map[string]socket{}
	for _, role := range append(everyone, "admin") {
		sockets[role], _ = b.logIn(b.CreateAPIKey(role, role, ""))
	}
	stranger, _ := b.logIn(b.CreateAPIKey("stranger", "admin", apitest.TenantB))
	require.Empty(t, ask[*kmsg.MetadataResponse](stranger, &kmsg.MetadataRequest{Version: 12}).Topics)
	require.Empty(t, ask[*kmsg.DescribeLogDirsResponse](stranger, &kmsg.DescribeLogDirsRequest{Version: 4}).Dirs[0].Topics)
	ask[*kmsg.MetadataResponse](sockets["read-only"], &kmsg.MetadataRequest{Version: 12, AllowAutoTopicCreation: true, Topics: []kmsg.MetadataRequestTopic{{Topic: new("u")}}})
	require.Equal(t, 1, b.QueryInt(`SELECT count(*) FROM queen.queues`), "only a client that may write creates a topic")

	tried := []int16{kmsg.ApiVersions.Int16(), kmsg.SASLHandshake.Int16(), kmsg.SASLAuthenticate.Int16()}
	for _, c := range accessCases(newTransactor(sockets["admin"], "x")) {
		name, anonymous := kmsg.NameForKey(c.request.Key()), b.dial()
		tried = append(tried, c.request.Key())
		anonymous.send(c.request)
		require.Nil(t, anonymous.receive(c.request), name)
		got := append(errorsIn(reflect.ValueOf(ask[kmsg.Response](stranger, c.request))), "")
		require.Equal(t, c.otherTenant, got[0], name)
		for _, role := range append(everyone, "admin") {
			got := append(errorsIn(reflect.ValueOf(ask[kmsg.Response](sockets[role], c.request))), "")
			if role == "admin" || slices.Contains(c.roles, role) {
				require.NotContains(t, got[0], "AUTHORIZATION", "%s as %s", name, role)
				require.NotContains(t, got[0], "UNKNOWN_TOPIC", "%s as %s", name, role)
			} else {
				require.Contains(t, got[0], "_AUTHORIZATION_FAILED", "%s as %s", name, role)
			}
		}
	}
	for _, advertised := range ask[*kmsg.ApiVersionsResponse](b.dial(), &kmsg.ApiVersionsRequest{}).ApiKeys {
		require.Contains(t, tried, advertised.ApiKey, "add %s to accessCases", kmsg.NameForKey(advertised.ApiKey))
	}
	require.Equal(t, 3, b.QueryInt(`SELECT count(DISTINCT s) FROM queen.log_segments, unnest(producer_subs) s WHERE s LIKE 'key:%'`))

	own := ask[*kmsg.MetadataResponse](stranger, &kmsg.MetadataRequest{Version: 12, AllowAutoTopicCreation: true, Topics: []kmsg.MetadataRequestTopic{{Topic: new("own")}}})
	join := consumerJoin("a")
	join.SubscribedTopicRegex = new(".*")
	assigned := ask[*kmsg.ConsumerGroupHeartbeatResponse](stranger, join).Assignment.Topics
	require.Len(t, assigned, 1, "a pattern matches the topics of the member's tenant")
	require.Equal(t, own.Topics[0].TopicID, assigned[0].TopicID)
}

func TestClientsLogInWithKeysAndTokens(t *testing.T) {
	t.Parallel()
	var log apitest.LogBuffer
	b := listen(apitest.NewLoggingServer(t, &log, slog.LevelDebug, apitest.WithJWT, withKeys), "127.0.0.1:0")
	b.createTopic("t", 1)
	token := func(role string, validFor time.Duration) string {
		signed, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"role": role, "exp": time.Now().Add(validFor).Unix()}).SignedString([]byte(apitest.JWTSecret))
		require.NoError(t, err)
		return signed
	}
	key, valid := b.CreateAPIKey("app", "read-write", ""), token("read-write", time.Hour)
	for _, c := range []struct {
		login kgo.Opt
		want  error
	}{
		{kgo.SASL(plain.Auth{User: "any", Pass: key}.AsMechanism()), nil},
		{kgo.SASL(plain.Auth{User: "any", Pass: valid}.AsMechanism()), nil},
		{kgo.SASL(oauth.Auth{Token: valid, Extensions: map[string]string{"a": "b"}}.AsMechanism()), nil},
		{kgo.SASL(plain.Auth{User: key, Pass: key + "x"}.AsMechanism()), kerr.SaslAuthenticationFailed},
		{kgo.SASL(oauth.Auth{Token: token("read-write", -time.Hour)}.AsMechanism()), kerr.SaslAuthenticationFailed},
		{kgo.SASL(oauth.Auth{Token: token("visitor", time.Hour)}.AsMechanism()), kerr.SaslAuthenticationFailed},
		{kgo.SASL(scram.Auth{User: "any", Pass: key}.AsSha256Mechanism()), kerr.UnsupportedSaslMechanism},
	} {
		require.ErrorIs(t, b.client(c.login).Ping(b.ctx()), c.want)
	}
	require.NotContains(t, log.String(), key)
	require.NotContains(t, log.String(), valid)

	old, message := b.dial(), "\x00any\x00"+key
	require.Zero(t, ask[*kmsg.SASLHandshakeResponse](old, &kmsg.SASLHandshakeRequest{Version: 0, Mechanism: "PLAIN"}).ErrorCode)
	_, err := old.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(message))), message...))
	require.NoError(t, err)
	_, err = io.ReadFull(old, make([]byte, 4))
	require.NoError(t, err)
	require.Equal(t, produced{"", 0}, old.produce("t", notIdempotent, "1"))

	b.Exec(`SELECT queen.revoke_api_key_v1('app')`)
	b.Auth.AgeKeys(10 * time.Second)
	request := produceRequest("t", 0, encodeBatch(notIdempotent, "2"))
	old.send(request)
	require.Nil(t, old.receive(request), "a revoked key ends its connections")
	require.Equal(t, 1, b.StoredCount())
}

func TestAnOutageIsNotAWrongPassword(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewServerWithLink(t, withKeys)
	b, key := listen(ts, "127.0.0.1:0"), ts.CreateAPIKey("app", "admin", "")
	link.SetDown(true)
	s, login := b.dial(), &kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte("\x00any\x00" + key)}
	require.Zero(t, ask[*kmsg.SASLHandshakeResponse](s, &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"}).ErrorCode)
	s.send(login)
	require.Nil(t, s.receive(login))
}

// Clients give up after SASL_AUTHENTICATION_FAILED, and connect again after a closed connection.
func TestAnUnreachableKeySetIsNotAWrongPassword(t *testing.T) {
	t.Parallel()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	require.NoError(t, err)
	token, err := jwt.NewWithClaims(jwt.SigningMethodES256, jwt.MapClaims{"role": "admin"}).SignedString(key)
	require.NoError(t, err)
	for status, answered := range map[int]bool{http.StatusOK: true, http.StatusBadGateway: false} {
		provider := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(status)
			_, _ = io.WriteString(w, `{"keys": []}`)
		}))
		t.Cleanup(provider.Close)
		b := newBroker(t, apitest.WithJWT, func(c *api.Config) {
			c.JWT.Algorithm, c.JWT.KeySetURL, c.JWT.KeySetWait, c.JWT.Audience = "auto", provider.URL, time.Minute, "none"
		})
		s, login := b.dial(), &kmsg.SASLAuthenticateRequest{Version: 2, SASLAuthBytes: []byte("\x00any\x00" + token)}
		require.Zero(t, ask[*kmsg.SASLHandshakeResponse](s, &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"}).ErrorCode)
		s.send(login)
		if response := s.receive(login); answered {
			require.Equal(t, []string{"SASL_AUTHENTICATION_FAILED"}, errorsIn(reflect.ValueOf(response)))
		} else {
			require.Nil(t, response)
		}
	}
}

// Over HTTP, a proxy names the tenant of a token. No proxy does so for a Kafka client.
func TestWithATenantHeaderOnlyKeysLogIn(t *testing.T) {
	t.Parallel()
	b := newBroker(t, apitest.WithJWT, func(c *api.Config) { c.TenancyHeader, c.TrustedProxy = true, true })
	token, err := jwt.NewWithClaims(jwt.SigningMethodHS256, jwt.MapClaims{"role": "admin"}).SignedString([]byte(apitest.JWTSecret))
	require.NoError(t, err)
	for password, want := range map[string]string{token: "SASL_AUTHENTICATION_FAILED", b.CreateAPIKey("app", "admin", apitest.TenantB): ""} {
		_, got := b.logIn(password)
		require.Equal(t, want, got)
	}
}
