package kafka

import (
	"reflect"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// maxPartitions limits the topics, partitions or groups that one request names.
	maxPartitions = 10_000
	// abandonAfter is how long a request goes on to further calls after its client has gone. It does not stop at once,
	// because some clients send their last request and close the connection.
	abandonAfter = time.Second
)

// namingFields are the lists in which requests name what they are about.
var namingFields = []string{"Topics", "TopicNames", "Partitions", "Resources", "TransactionalIDs"}

// namedIn counts the partitions that a request names, and the topics and other subjects that it names without one. Of
// several groups, it counts the largest, or the groups themselves if they are more.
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
			n = max(n, list.Len())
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

// authorize returns an error unless the caller's role allows this kind of request, and the request names no more than the
// limit. Each element of the response gets the error. The heartbeat of a consumer must report all partitions that it owns.
func (r *request) authorize() error {
	switch {
	case !r.caller.Satisfies(r.api.rule):
		return refuse(r.api.errors.denied, "%s needs the access level %s", r.key.Name(), r.api.rule.Name())
	case r.named > maxPartitions && r.key != kmsg.ConsumerGroupHeartbeat:
		return refuse(kerr.InvalidRequest, "a %s request may name at most %d topics, partitions or ids", r.key.Name(), maxPartitions)
	}
	return nil
}

// admit returns an error unless the request may make a further call. Every call to the database passes it, so no handler can
// work through more than the limit, or for a client that left long ago.
func (r *request) admit() error {
	r.calls++
	switch err := r.authorize(); {
	case err != nil:
		return err
	case r.calls > 1 && r.abandoned.Load():
		return refuse(r.api.errors.unavailable, "the connection has ended, so the rest of the request was dropped")
	}
	return nil
}
