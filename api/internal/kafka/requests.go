package kafka

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"regexp"
	"slices"

	"github.com/google/uuid"
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/api/internal/admission"
	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
)

const (
	// maxRequestBytes limits every request but Produce.
	maxRequestBytes = 2 << 20
	// decodingFactor is the most memory that decoding such a request can take per byte, because of the lengths that it
	// announces. decodedFactor is what stays charged afterwards, so that waiting requests do not use up the budget.
	decodingFactor, decodedFactor = 128, 16
	// minProduceVersion is the first with the current format of records.
	minProduceVersion = 3
)

// api describes one kind of request.
type api struct {
	minVersion, maxVersion int16
	rule                   auth.Rule
	errors                 errorCodes
	// begin is called as soon as the request has been read. Its result is called when all earlier requests have been
	// answered. An error closes the connection, which is how a Kafka broker fails a request as a whole.
	begin func(*request, kmsg.Request) func() (kmsg.Response, error)
}

// errorCodes are the errors with which a request reports an insufficient role, and a database that cannot answer.
type errorCodes struct{ denied, unavailable *kerr.Error }

var (
	writeErrors       = errorCodes{kerr.TopicAuthorizationFailed, kerr.RequestTimedOut}
	readErrors        = errorCodes{kerr.TopicAuthorizationFailed, kerr.NotLeaderForPartition}
	groupErrors       = errorCodes{kerr.GroupAuthorizationFailed, kerr.CoordinatorNotAvailable}
	transactionErrors = errorCodes{kerr.TransactionalIDAuthorizationFailed, kerr.CoordinatorNotAvailable}
	// After COORDINATOR_NOT_AVAILABLE in OffsetFetch, librdkafka keeps its partitions but never reads them.
	offsetErrors = errorCodes{kerr.GroupAuthorizationFailed, kerr.CoordinatorLoadInProgress}
)

var apis map[kmsg.Key]api

// The table is filled here because apiVersions reads it. Produce is advertised from version 0, although versions below
// 3 are refused, because older releases of librdkafka would otherwise not compress.
func init() {
	apis = map[kmsg.Key]api{
		kmsg.ApiVersions:             {0, 4, auth.Public, errorCodes{}, inTurn((*request).apiVersions)},
		kmsg.SASLHandshake:           {0, 1, auth.Public, errorCodes{}, atOnce((*request).saslHandshake)},
		kmsg.SASLAuthenticate:        {0, 2, auth.Public, errorCodes{}, atOnce((*request).saslAuthenticate)},
		kmsg.Metadata:                {0, 12, auth.AnyRole, readErrors, inTurn((*request).metadata)},
		kmsg.DescribeCluster:         {0, 1, auth.AnyRole, readErrors, inTurn((*request).describeCluster)},
		kmsg.InitProducerID:          {0, 5, auth.WriteOnly, errorCodes{kerr.ClusterAuthorizationFailed, kerr.CoordinatorLoadInProgress}, inTurn((*request).initProducerID)},
		kmsg.AddPartitionsToTxn:      {0, 3, auth.WriteOnly, transactionErrors, inTurn((*request).addPartitions)},
		kmsg.AddOffsetsToTxn:         {0, 4, auth.ReadWrite, groupErrors, inTurn((*request).addOffsets)},
		kmsg.TxnOffsetCommit:         {0, 4, auth.ReadWrite, groupErrors, inTurn((*request).stageOffsets)},
		kmsg.EndTxn:                  {0, 4, auth.WriteOnly, transactionErrors, inTurn((*request).endTransaction)},
		kmsg.ListTransactions:        {0, 1, auth.AnyRole, transactionErrors, inTurn((*request).listTransactions)},
		kmsg.DescribeTransactions:    {0, 0, auth.AnyRole, transactionErrors, inTurn((*request).describeTransactions)},
		kmsg.DescribeProducers:       {0, 0, auth.ReadOnly, readErrors, inTurn((*request).describeProducers)},
		kmsg.Produce:                 {0, 11, auth.WriteOnly, writeErrors, (*request).beginProduce},
		kmsg.Fetch:                   {4, 17, auth.ReadOnly, readErrors, inTurn((*request).fetch)},
		kmsg.ListOffsets:             {1, 9, auth.ReadOnly, readErrors, inTurn((*request).listOffsets)},
		kmsg.DescribeLogDirs:         {1, 4, auth.ReadOnly, errorCodes{kerr.ClusterAuthorizationFailed, kerr.KafkaStorageError}, inTurn((*request).describeLogDirs)},
		kmsg.DescribeConfigs:         {1, 4, auth.ReadOnly, writeErrors, inTurn((*request).describeConfigs)},
		kmsg.AlterConfigs:            {0, 2, auth.ReadWrite, writeErrors, inTurn((*request).replaceConfigs)},
		kmsg.IncrementalAlterConfigs: {0, 1, auth.ReadWrite, writeErrors, inTurn((*request).alterConfigs)},
		kmsg.CreateTopics:            {2, 7, auth.ReadWrite, writeErrors, inTurn((*request).createTopics)},
		kmsg.CreatePartitions:        {0, 3, auth.ReadWrite, writeErrors, inTurn((*request).createPartitions)},
		kmsg.DeleteTopics:            {1, 6, auth.Admin, writeErrors, inTurn((*request).deleteTopics)},
		kmsg.DeleteRecords:           {0, 2, auth.Admin, writeErrors, inTurn((*request).deleteRecords)},
		kmsg.FindCoordinator:         {0, 6, auth.AnyRole, groupErrors, inTurn((*request).findCoordinator)},
		kmsg.JoinGroup:               {0, 9, auth.ReadWrite, groupErrors, inTurn((*request).joinGroup)},
		kmsg.SyncGroup:               {0, 5, auth.ReadWrite, groupErrors, inTurn((*request).syncGroup)},
		kmsg.Heartbeat:               {0, 4, auth.ReadWrite, groupErrors, inTurn((*request).heartbeat)},
		kmsg.LeaveGroup:              {0, 5, auth.ReadWrite, groupErrors, inTurn((*request).leaveGroup)},
		kmsg.ConsumerGroupHeartbeat:  {0, 1, auth.ReadWrite, groupErrors, inTurn((*request).consumerHeartbeat)},
		kmsg.ConsumerGroupDescribe:   {0, 1, auth.ReadOnly, groupErrors, inTurn((*request).describeConsumers)},
		kmsg.OffsetCommit:            {2, 9, auth.ReadWrite, groupErrors, inTurn((*request).commitOffsets)},
		kmsg.OffsetFetch:             {1, 9, auth.ReadOnly, offsetErrors, inTurn((*request).fetchOffsets)},
		kmsg.DescribeGroups:          {0, 5, auth.ReadOnly, groupErrors, inTurn((*request).describeGroups)},
		kmsg.ListGroups:              {0, 5, auth.ReadOnly, groupErrors, inTurn((*request).listGroups)},
		kmsg.OffsetDelete:            {0, 0, auth.Admin, groupErrors, inTurn((*request).deleteOffsets)},
		kmsg.DeleteGroups:            {0, 2, auth.Admin, groupErrors, inTurn((*request).deleteGroups)},

		kmsg.DescribeACLs:                 {1, 3, auth.AnyRole, errorCodes{}, inTurn((*request).describeACLs)},
		kmsg.CreateACLs:                   {1, 3, auth.AnyRole, errorCodes{}, inTurn((*request).createACLs)},
		kmsg.DeleteACLs:                   {1, 3, auth.AnyRole, errorCodes{}, inTurn((*request).deleteACLs)},
		kmsg.DescribeClientQuotas:         {0, 1, auth.AnyRole, errorCodes{}, inTurn((*request).describeQuotas)},
		kmsg.AlterClientQuotas:            {0, 1, auth.AnyRole, errorCodes{}, inTurn((*request).alterQuotas)},
		kmsg.DescribeUserSCRAMCredentials: {0, 0, auth.AnyRole, errorCodes{}, inTurn((*request).describeSCRAM)},
		kmsg.AlterUserSCRAMCredentials:    {0, 0, auth.AnyRole, errorCodes{}, inTurn((*request).alterSCRAM)},
		kmsg.ListPartitionReassignments:   {0, 0, auth.AnyRole, errorCodes{}, inTurn((*request).listReassignments)},
		kmsg.AlterPartitionAssignments:    {0, 0, auth.AnyRole, errorCodes{}, inTurn((*request).alterReassignments)},
		kmsg.ElectLeaders:                 {0, 2, auth.AnyRole, errorCodes{}, inTurn((*request).electLeaders)},
		kmsg.ShareGroupHeartbeat:          {1, 1, auth.AnyRole, errorCodes{}, inTurn((*request).shareGroupHeartbeat)},
	}
}

// inTurn adapts a handler that runs after the earlier requests of its connection. It fills in the response.
func inTurn[In kmsg.Request, Out kmsg.Response](handle func(*request, In, Out) error) func(*request, kmsg.Request) func() (kmsg.Response, error) {
	return func(r *request, in kmsg.Request) func() (kmsg.Response, error) {
		return func() (kmsg.Response, error) {
			r.named = namedIn(reflect.ValueOf(in))
			if r.key != kmsg.Fetch { // its response has its own limit
				if err := r.reserve(elementBytes * elementsIn(reflect.ValueOf(in))); err != nil {
					return nil, err
				}
			}
			out := in.ResponseKind().(Out)
			if err := handle(r, in.(In), out); err != nil {
				return nil, err
			}
			return out, nil
		}
	}
}

// atOnce adapts a handler that decides how the next request is read. Its response is sent also after a refusal.
func atOnce[In kmsg.Request, Out kmsg.Response](handle func(*request, In, Out) error) func(*request, kmsg.Request) func() (kmsg.Response, error) {
	return func(r *request, in kmsg.Request) func() (kmsg.Response, error) {
		out := in.ResponseKind().(Out)
		err := handle(r, in.(In), out)
		return func() (kmsg.Response, error) {
			if err != nil && !errors.As(err, new(*refusal)) {
				return nil, err
			}
			return out, err
		}
	}
}

// request is one request of a connection.
type request struct {
	*connection
	api      api
	key      kmsg.Key
	clientID string
	caller   *auth.Caller // nil before authentication
	named    int          // the result of namedIn
	calls    int          // to the database, so far
}

// begin decodes a request and starts its handler.
func (c *connection) begin(frame []byte, charge *admission.Hold) (reply, error) {
	if c.login.state == awaitingRawToken {
		return c.authenticateRaw(frame), nil
	}
	in, head, err := decodeRequest(frame, charge)
	if err != nil {
		return nil, err
	}
	r := &request{connection: c, api: apis[kmsg.Key(in.Key())], key: kmsg.Key(in.Key()), clientID: head.clientID}
	if r.api.rule != auth.Public {
		if r.caller, err = c.identify(); err != nil {
			return nil, err
		}
	}
	if r.key != kmsg.Produce {
		charge.Refund((decodingFactor - decodedFactor) * len(frame))
		c.order.others.Add(1)
	}
	c.stats.requests.WithLabelValues(r.key.Name()).Inc()
	respond := r.api.begin(r, in)
	return func() (frame []byte, err error) {
		out, err := respond()
		if err == nil && r.key != kmsg.Produce {
			c.order.others.Add(-1)
		}
		if out != nil {
			frame = encodeResponse(head.correlationID, out, r.response.Bytes()/responseCopies)
		}
		return frame, err
	}, nil
}

type requestHeader struct {
	correlationID int32
	clientID      string
}

// decodeRequest returns the request in a frame. An ApiVersions request that is too new has only its version.
func decodeRequest(frame []byte, charge *admission.Hold) (kmsg.Request, requestHeader, error) {
	b := kbin.Reader{Src: frame}
	key, version := kmsg.Key(b.Int16()), b.Int16()
	head := requestHeader{correlationID: b.Int32()}
	unsupported := checkVersion(key, version)
	if unsupported != nil && key != kmsg.ApiVersions {
		return nil, head, unsupported
	}
	in := key.Request()
	if in.SetVersion(version); unsupported != nil {
		return in, head, nil
	}
	if id := b.NullableString(); id != nil {
		head.clientID = *id
	}
	if in.IsFlexible() {
		kmsg.SkipTags(&b)
	}
	err := b.Complete()
	switch {
	case err != nil:
	case key == kmsg.Produce:
		err = checkProduceCounts(b, in.IsFlexible(), charge)
	case len(frame) > maxRequestBytes:
		err = fmt.Errorf("it has more than %d bytes", maxRequestBytes)
	default:
		err = charge.Reserve(decodingFactor * len(frame))
	}
	if err == nil {
		err = in.ReadFrom(b.Src)
	}
	if err != nil {
		return nil, head, fmt.Errorf("cannot read a %s request: %w", key.Name(), err)
	}
	return in, head, nil
}

// checkVersion returns an error with the remedy for a request that is not served. The protocol has no response for it.
func checkVersion(key kmsg.Key, version int16) error {
	switch kind, known := apis[key]; {
	case !known:
		return fmt.Errorf("request %d (%s) is not supported in any version; turn off the feature of the client that sends it", key, key.Name())
	case version < kind.minVersion || key == kmsg.Produce && version < minProduceVersion:
		return fmt.Errorf("version %d of %s is too old; use a client for Kafka 2.1 or later, or raise the Kafka version in its settings", version, key.Name())
	case version > kind.maxVersion:
		return fmt.Errorf("version %d of %s is too new; set the Kafka version in the client's settings to 3.9 or lower", version, key.Name())
	}
	return nil
}

// encodeResponse returns a frame. It is copied as it grows if it has more than the expected bytes.
func encodeResponse(correlationID int32, out kmsg.Response, expected int) []byte {
	if fetched, ok := out.(*kmsg.FetchResponse); ok {
		expected = fetchedBytes(fetched)
	}
	frame := kbin.AppendInt32(make([]byte, 4, 256+expected), correlationID)
	if out.IsFlexible() && out.Key() != kmsg.ApiVersions.Int16() {
		frame = append(frame, 0) // no tagged fields
	}
	frame = out.AppendTo(frame)
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	return frame
}

var softwareName = regexp.MustCompile(`^[a-zA-Z0-9]([a-zA-Z0-9.-]*[a-zA-Z0-9])?$`)

// apiVersions answers ApiVersions, versions 0 to 4.
//
// Differences from Kafka: it reports no features.
func (r *request) apiVersions(in *kmsg.ApiVersionsRequest, out *kmsg.ApiVersionsResponse) error {
	keys := slices.Sorted(maps.Keys(apis))
	switch {
	case in.Version < 0 || in.Version > r.api.maxVersion:
		out.Version, out.ErrorCode, keys = 0, kerr.UnsupportedVersion.Code, []kmsg.Key{kmsg.ApiVersions}
	case in.Version >= 3 && !(softwareName.MatchString(in.ClientSoftwareName) && softwareName.MatchString(in.ClientSoftwareVersion)):
		err := refuse(kerr.InvalidRequest, "the client's software name and version may have only letters, digits, dots and hyphens")
		out.ErrorCode, keys = r.code(err, in.ClientSoftwareName), nil
	}
	r.software = in.ClientSoftwareName
	for _, key := range keys {
		out.ApiKeys = append(out.ApiKeys, kmsg.ApiVersionsResponseApiKey{
			ApiKey: key.Int16(), MinVersion: apis[key].minVersion, MaxVersion: apis[key].maxVersion,
		})
	}
	return nil
}

// distinct returns the first element with each key, and the keys that occur more than once.
func distinct[T any, K comparable](all []T, key func(T) K) (first []T, repeated map[K]bool) {
	repeated = map[K]bool{}
	for _, element := range all {
		_, seen := repeated[key(element)]
		if repeated[key(element)] = seen; !seen {
			first = append(first, element)
		}
	}
	return first, repeated
}

func itself(name string) string { return name }

var errRepeated = refuse(kerr.InvalidRequest, "the request names the same topic, partition or setting more than once")

func (r *request) tenant() uuid.UUID { return r.caller.Tenant() }

// read is pool.Read if admit allows it. Like call, it goes on when the client has gone, because some clients
// send their last request and close the connection at once.
func (r *request) read(fn func(context.Context, db.Querier) error) error {
	if err := r.admit(); err != nil {
		return err
	}
	return r.Pool.Read(context.Background(), fn)
}

// call is pool.Write if admit allows it.
func (r *request) call(fn func(context.Context, db.Querier) error) error {
	if err := r.admit(); err != nil {
		return err
	}
	return r.Pool.Write(r.locking(context.Background()), fn)
}

// locking marks the calls about a group, whose members all lock its row during a rebalance.
func (r *request) locking(ctx context.Context) context.Context {
	if r.api.errors == groupErrors {
		return pool.Contended(ctx)
	}
	return ctx
}

// callIfAwaited is call for a request that would do harm if it ran late. A client repeats a request after its
// connection has ended, perhaps on another server, and goes on. The first one would then move an offset back, fence
// the producer, or commit a part of the next transaction, because no request says which transaction it means.
func (r *request) callIfAwaited(fn func(context.Context, db.Querier) error) error {
	if err := r.admit(); err != nil {
		return err
	}
	return r.explainDropped(r.Pool.Transact(r.locking(r.ctx), fn))
}

// explainDropped replaces the error of a transaction that was rolled back because its client had gone.
func (r *request) explainDropped(err error) error {
	if errors.Is(err, context.Canceled) {
		return refuse(r.api.errors.unavailable, "the connection ended first, so the request was dropped")
	}
	return err
}
