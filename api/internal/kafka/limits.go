package kafka

import (
	"reflect"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// maxPartitions limits the topics and partitions that one request names.
	maxPartitions = 10_000
	// abandonAfter is how long a request goes on to further calls after its client has gone. It does not stop at once,
	// because some clients send their last request and close the connection.
	abandonAfter = time.Second
)

// unlimitedRequests are the requests that may name any number of topics and partitions. A consumer must report all that it owns,
// and tools ask for the settings of all topics at once.
var unlimitedRequests = []kmsg.Key{kmsg.ConsumerGroupHeartbeat, kmsg.DescribeConfigs}

// namingFields are the lists in which requests name what they are about.
var namingFields = []string{"Topics", "TopicNames", "Partitions", "Resources", "TransactionalIDs"}

// namedIn counts the partitions that a request names, and the topics and other subjects that it names without one. Of
// several groups, it counts the largest.
func namedIn(v reflect.Value) (n int) {
	if v = reflect.Indirect(v); v.Kind() != reflect.Struct {
		return 0
	}
	for i := range v.NumField() {
		list := v.Field(i)
		if list.Kind() != reflect.Slice {
			continue
		}
		switch name := v.Type().Field(i).Name; {
		case name == "Groups":
			for j := range list.Len() {
				n = max(n, namedIn(list.Index(j)))
			}
		case slices.Contains(namingFields, name):
			for j := range list.Len() {
				n += max(namedIn(list.Index(j)), 1)
			}
		}
	}
	return n
}

// admit returns an error unless the request may make a further call. Every call to the database passes it, so no handler can
// work through more than the limit, or for a client that left long ago. Each element of the response gets the error.
func (r *request) admit() error {
	r.calls++
	switch err := r.authorize(); {
	case err != nil:
		return err
	case r.named > maxPartitions && !slices.Contains(unlimitedRequests, r.key):
		return refuse(kerr.InvalidRequest, "a %s request may name at most %d topics, partitions or ids", r.key.Name(), maxPartitions)
	case r.calls > 1 && r.abandoned.Load():
		return refuse(r.api.errors.unavailable, "the connection has ended, so the rest of the request was dropped")
	}
	return nil
}
