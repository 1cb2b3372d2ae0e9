package interop

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// session runs one scenario against one broker, and records the responses.
type session struct {
	broker
	t        *testing.T
	prefix   string // of the topics and groups
	versions map[int16]int16
	address  string
	conn     net.Conn
	members  []string // member ids are random, so they are recorded as positions in this list
	epoch    int64    // the first of group.protocol=consumer, from which the others are counted
	steps    []step
}

// step is a response, as the values of its fields by their paths.
type step struct {
	label        string
	key, version int16
	fields       map[string]string
}

func (s *session) name(suffix string) string { return s.prefix + suffix }

func (s *session) has(key kmsg.Key, version int16) bool { return s.versions[key.Int16()] >= version }

// connect makes the following requests use a new connection.
func (s *session) connect(address string) { s.address, s.conn = address, nil }

// send returns a function that waits for the response, which is nil if the broker has closed the connection.
func (s *session) send(request kmsg.Request) func() kmsg.Response {
	if s.conn == nil {
		conn, err := net.Dial("tcp", s.address)
		require.NoError(s.t, err)
		s.t.Cleanup(func() { conn.Close() })
		s.conn = conn
	}
	conn := s.conn
	require.NoError(s.t, conn.SetDeadline(time.Now().Add(patience)))
	if version, listed := s.versions[request.Key()]; listed && request.GetVersion() == 0 {
		request.SetVersion(version)
	}
	if fetch, ok := request.(*kmsg.FetchRequest); ok && fetch.Version >= 13 {
		s.addTopicIDs(fetch)
	}
	fillLists(request)
	_, _ = conn.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("test")).AppendRequest(nil, request, 7))
	return func() kmsg.Response {
		var size uint32
		if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
			require.False(s.t, errors.Is(err, os.ErrDeadlineExceeded), "%s has not answered %T", s.address, request)
			s.conn = nil
			return nil
		}
		frame := make([]byte, size)
		_, err := io.ReadFull(conn, frame)
		require.NoError(s.t, err)
		response := request.ResponseKind()
		if frame = frame[4:]; request.Key() != kmsg.ApiVersions.Int16() && request.IsFlexible() {
			frame = frame[1:]
		} else if request.GetVersion() > request.MaxVersion() {
			response.SetVersion(0)
		}
		require.NoError(s.t, response.ReadFrom(frame))
		return response
	}
}

// addTopicIDs asks on another connection, because requests on this one may be waiting.
func (s *session) addTopicIDs(fetch *kmsg.FetchRequest) {
	other := &session{t: s.t, address: s.broker.open}
	for i, topic := range fetch.Topics {
		found := other.send(&kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: &topic.Topic}}})()
		fetch.Topics[i].TopicID = cmp.Or(found.(*kmsg.MetadataResponse).Topics[0].TopicID, [16]byte{9})
	}
}

// fillLists copies the only group or the names of a request into the lists that replace them in later versions.
func fillLists(request kmsg.Request) {
	switch r := request.(type) {
	case *kmsg.FindCoordinatorRequest:
		if r.CoordinatorKeys == nil {
			r.CoordinatorKeys = []string{r.CoordinatorKey}
		}
	case *kmsg.DeleteTopicsRequest:
		for _, name := range r.TopicNames {
			r.Topics = append(r.Topics, kmsg.DeleteTopicsRequestTopic{Topic: &name})
		}
	case *kmsg.OffsetFetchRequest:
		group := kmsg.OffsetFetchRequestGroup{Group: r.Group, MemberEpoch: -1}
		if r.Topics != nil {
			group.Topics = []kmsg.OffsetFetchRequestGroupTopic{}
		}
		for _, topic := range r.Topics {
			group.Topics = append(group.Topics, kmsg.OffsetFetchRequestGroupTopic{Topic: topic.Topic, Partitions: topic.Partitions})
		}
		if r.Groups == nil {
			r.Groups = []kmsg.OffsetFetchRequestGroup{group}
		}
	}
}

// ask sends a request and records the response.
func (s *session) ask(label string, request kmsg.Request) kmsg.Response {
	return s.record(label, request, s.send(request)())
}

func (s *session) record(label string, request kmsg.Request, response kmsg.Response) kmsg.Response {
	fields := map[string]string{"closed": fmt.Sprint(response == nil)}
	if response != nil {
		s.flatten(fields, "", "", reflect.ValueOf(response))
	}
	s.steps = append(s.steps, step{kmsg.NameForKey(request.Key()) + " " + label, request.Key(), request.GetVersion(), fields})
	return response
}

// settle waits until earlier changes of topics have taken effect. Apache Kafka applies them after it has answered, in order.
func (s *session) settle() {
	for _, round := range []string{"a", "b"} {
		marker := s.name(fmt.Sprint("marker", len(s.steps), round))
		s.send(createTopics(newTopic(marker, 1)))()
		await(s.t, marker, func() bool {
			return s.send(listOffsets(marker, -1, 0))().(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].ErrorCode == 0
		})
	}
}

// topic creates a topic and returns its name.
func (s *session) topic(suffix string, partitions int32, settings ...string) string {
	s.send(createTopics(newTopic(s.name(suffix), partitions, settings...)))()
	s.steps = append(s.steps, step{label: "set-up"})
	s.settle()
	return s.name(suffix)
}

// flatten records the fields of a response. It leaves out texts for people, and reduces what is random or depends on the
// installation to whether it is set.
func (s *session) flatten(fields map[string]string, path, name string, v reflect.Value) {
	switch value := v.Interface(); {
	case slices.Contains([]string{"ErrorMessage", "Documentation", "UnknownTags", "Version"}, name):
	case v.Kind() == reflect.Pointer && v.IsNil():
		fields[path] = "null"
	case v.Kind() == reflect.Pointer:
		s.flatten(fields, path, name, v.Elem())
	case name == "ErrorCode":
		if fields[path] = "NONE"; v.Int() != 0 {
			fields[path] = kerr.TypedErrorForCode(int16(v.Int())).Message
		}
	case slices.Contains([]string{"TopicID", "ClusterID", "Dir"}, name):
		fields[path] = fmt.Sprint("set: ", !v.IsZero())
	case slices.Contains([]string{"Port", "ProducerID", "Size"}, name):
		fields[path] = fmt.Sprint("set: ", v.Int() > 0 || name == "ProducerID" && v.Int() == 0)
	case (name == "MemberID" || name == "LeaderID") && len(v.String()) > 20:
		if !slices.Contains(s.members, v.String()) {
			s.members = append(s.members, v.String())
		}
		fields[path] = fmt.Sprint("member ", slices.Index(s.members, v.String()))
	case slices.Contains([]string{"MemberEpoch", "Epoch", "AssignmentEpoch"}, name) && v.Int() > 0:
		s.epoch = cmp.Or(s.epoch, v.Int())
		fields[path] = fmt.Sprint("first + ", v.Int()-s.epoch)
	case name == "Partitions" && v.Type().Elem().Kind() == reflect.Int32:
		fields[path] = fmt.Sprint(slices.Sorted(slices.Values(value.([]int32))))
	case name == "SupportedMechanisms" || name == "SubscribedTopics":
		fields[path] = fmt.Sprint(slices.Sorted(slices.Values(value.([]string))))
	case name == "RecordBatches":
		// Clients see records, however they are divided into batches. A null set of records is an error to some.
		p, _ := kgo.ProcessFetchPartition(kgo.ProcessFetchPartitionOpts{}, &kmsg.FetchResponseTopicPartition{RecordBatches: v.Bytes()},
			kgo.DefaultDecompressor(), nil)
		fields[path] = fmt.Sprint("null: ", v.IsNil(), ", error: ", p.Err)
		for _, r := range p.Records {
			fields[path] += fmt.Sprintf("; %d %d %#v %#v %#v", r.Offset, r.Timestamp.UnixMilli(), r.Key, r.Value, r.Headers)
		}
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			s.flatten(fields, path+"."+v.Type().Field(i).Name, v.Type().Field(i).Name, v.Field(i))
		}
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() == reflect.Struct:
		for i := range v.Len() {
			element := path + "[" + s.identify(v.Index(i)) + "]"
			for fields[element] != "" {
				element += "+"
			}
			fields[element] = "present"
			s.flatten(fields, element, "", v.Index(i))
		}
	default:
		fields[path] = fmt.Sprint(value)
	}
}

// identify names an element of a list, because the order of lists has no meaning.
func (s *session) identify(element reflect.Value) string {
	for _, name := range []string{"Topic", "Partition", "Group", "ResourceName", "Name", "Key", "User", "MemberID", "ApiKey"} {
		if field := element.FieldByName(name); field.IsValid() {
			id := map[string]string{}
			s.flatten(id, "", name, field)
			return strings.TrimPrefix(id[""], s.prefix)
		}
	}
	return ""
}
