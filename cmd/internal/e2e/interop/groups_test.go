package interop

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func join(group, member string, topics ...string) *kmsg.JoinGroupRequest {
	subscription := kmsg.ConsumerMemberMetadata{Topics: topics}
	return &kmsg.JoinGroupRequest{
		Group: group, MemberID: member, SessionTimeoutMillis: 300_000, RebalanceTimeoutMillis: 300_000, ProtocolType: "consumer",
		Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}},
	}
}

// identifyMember gives a request the member id that the broker requires in newer versions.
func (s *session) identifyMember(request *kmsg.JoinGroupRequest) *kmsg.JoinGroupRequest {
	if s.has(kmsg.JoinGroup, 4) {
		request.MemberID = s.ask("without an id", request).(*kmsg.JoinGroupResponse).MemberID
	}
	return request
}

func (s *session) join(label string, request *kmsg.JoinGroupRequest) *kmsg.JoinGroupResponse {
	return s.ask(label, request).(*kmsg.JoinGroupResponse)
}

func syncGroup(group, member string, generation int32, assigned ...string) *kmsg.SyncGroupRequest {
	request := &kmsg.SyncGroupRequest{Group: group, MemberID: member, Generation: generation, ProtocolType: new("consumer"), Protocol: new("range")}
	for i, id := range assigned {
		request.GroupAssignment = append(request.GroupAssignment, kmsg.SyncGroupRequestGroupAssignment{MemberID: id, MemberAssignment: []byte{0, byte(i)}})
	}
	return request
}

func heartbeat(group, member string, generation int32) *kmsg.HeartbeatRequest {
	return &kmsg.HeartbeatRequest{Group: group, MemberID: member, Generation: generation}
}

func leave(group, member string) *kmsg.LeaveGroupRequest {
	return &kmsg.LeaveGroupRequest{Group: group, MemberID: member, Members: []kmsg.LeaveGroupRequestMember{{MemberID: member}}}
}

func commit(group, member string, generation int32, topic string, offset int64, partitions ...int32) *kmsg.OffsetCommitRequest {
	request := &kmsg.OffsetCommitRequest{
		Group: group, MemberID: member, Generation: generation, RetentionTimeMillis: -1, Topics: []kmsg.OffsetCommitRequestTopic{{Topic: topic}},
	}
	for _, n := range partitions {
		request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.OffsetCommitRequestTopicPartition{Partition: n, Offset: offset, LeaderEpoch: -1})
	}
	return request
}

func describeGroups(groups ...string) kmsg.Request {
	return &kmsg.DescribeGroupsRequest{Groups: groups}
}

func deleteGroups(groups ...string) kmsg.Request { return &kmsg.DeleteGroupsRequest{Groups: groups} }

func (s *session) listGroups(label string, states ...string) {
	s.listGroupsWith(label, &kmsg.ListGroupsRequest{StatesFilter: states})
}

func (s *session) listGroupsWith(label string, request *kmsg.ListGroupsRequest) {
	all := s.send(request)().(*kmsg.ListGroupsResponse)
	all.Groups = slices.DeleteFunc(all.Groups, func(g kmsg.ListGroupsResponseGroup) bool { return !strings.HasPrefix(g.Group, s.prefix) })
	s.record(label, request, all)
}

func membership(s *session) {
	t, g, unknown := s.topic("t", 1), s.name("g"), s.name("unknown")
	s.ask("of a group", &kmsg.FindCoordinatorRequest{CoordinatorKey: g})
	s.ask("of an empty name", &kmsg.FindCoordinatorRequest{})
	s.ask("of a transaction", &kmsg.FindCoordinatorRequest{CoordinatorKey: g, CoordinatorType: 1})
	s.ask("of an unknown type", &kmsg.FindCoordinatorRequest{CoordinatorKey: g, CoordinatorType: 9})
	s.ask("of several", &kmsg.FindCoordinatorRequest{CoordinatorKeys: []string{g, unknown, g}})
	s.ask("of an empty list", &kmsg.FindCoordinatorRequest{CoordinatorKeys: []string{}})
	strangers := func(label, group string) {
		s.ask("of a stranger "+label, join(group, "stranger", t))
		s.ask("of a stranger "+label, syncGroup(group, "stranger", 1))
		s.ask("of a stranger "+label, heartbeat(group, "stranger", 1))
		s.ask("of a stranger "+label, commit(group, "stranger", 1, t, 0, 0))
		s.ask("of a stranger "+label, leave(group, "stranger"))
		s.ask(label, describeGroups(group))
		s.ask(label, deleteGroups(group))
	}
	strangers("in an unknown group", unknown)
	strangers("in a group without a name", "")
	refused := func(label string, change func(*kmsg.JoinGroupRequest)) {
		request := join(g, "", t)
		change(request)
		s.ask(label, request)
	}
	refused("with a short session", func(r *kmsg.JoinGroupRequest) { r.SessionTimeoutMillis = 10 })
	refused("with a long session", func(r *kmsg.JoinGroupRequest) { r.SessionTimeoutMillis = 1 << 30 })
	refused("without protocols", func(r *kmsg.JoinGroupRequest) { r.Protocols = nil })
	refused("without a protocol type", func(r *kmsg.JoinGroupRequest) { r.ProtocolType = "" })

	a := s.join("first", s.identifyMember(join(g, "", t))).MemberID
	s.ask("before the assignment", describeGroups(g))
	s.ask("before the assignment", heartbeat(g, a, 1))
	s.ask("before the assignment", commit(g, a, 1, t, 0, 0))
	s.ask("again before the assignment", join(g, a, t))
	s.ask("of another generation", syncGroup(g, a, 2, a))
	s.ask("of the leader", syncGroup(g, a, 1, a, "stranger"))
	other := syncGroup(g, a, 1)
	other.Protocol = new("other")
	s.ask("with another protocol", other)
	other.Protocol = nil
	s.ask("without a protocol", other)
	s.ask("again", syncGroup(g, a, 1))
	s.ask("plain", heartbeat(g, a, 1))
	s.ask("of another generation", heartbeat(g, a, 0))
	s.ask("of another generation", commit(g, a, 2, t, 0, 0))
	s.ask("from outside", commit(g, "", -1, t, 0, 0))
	strangers("in a stable group", g)
	refused("with another protocol type", func(r *kmsg.JoinGroupRequest) { r.ProtocolType = "connect" })
	refused("with another protocol", func(r *kmsg.JoinGroupRequest) { r.Protocols[0].Name = "other" })
	s.ask("twice", describeGroups(g, g))
	s.ask("with operations", &kmsg.DescribeGroupsRequest{Groups: []string{g}, IncludeAuthorizedOperations: true})
	s.ask("of nothing", describeGroups())
	s.listGroups("all")
	s.listGroups("stable", "stable")
	s.listGroups("in other states", "Empty", "unheard of")
	s.listGroupsWith("classic", &kmsg.ListGroupsRequest{TypesFilter: []string{"share", "Classic"}})
	s.listGroupsWith("of other types", &kmsg.ListGroupsRequest{TypesFilter: []string{"consumer", "unheard of"}})

	second := s.identifyMember(join(g, "", t))
	joined := s.send(second)
	s.connect(s.open)
	await(s.t, "the rebalance", func() bool { return s.send(heartbeat(g, a, 1))().(*kmsg.HeartbeatResponse).ErrorCode != 0 })
	s.ask("during a rebalance", heartbeat(g, a, 1))
	s.ask("during a rebalance", commit(g, a, 1, t, 0, 0))
	s.ask("during a rebalance", syncGroup(g, a, 1))
	s.ask("of the leader with a follower", join(g, a, t))
	b := s.record("of the follower", second, joined()).(*kmsg.JoinGroupResponse).MemberID
	follower := syncGroup(g, b, 2)
	synced := s.send(follower)
	s.connect(s.open)
	s.ask("that omits the leader", syncGroup(g, a, 2, b))
	s.record("of the follower", follower, synced())
	s.ask("of the unchanged follower", join(g, b, t))
	s.ask("of two members", describeGroups(g))
	s.ask("of the leader", leave(g, a))
	s.ask("again", leave(g, a))
	s.ask("after the leader has left", heartbeat(g, b, 2))
	s.ask("of the new leader", join(g, b, t))
	s.ask("of the last member", leave(g, b))
	s.ask("when empty", describeGroups(g))
	s.listGroups("when empty")
	s.ask("twice", deleteGroups(g, g))
	s.ask("of nothing", deleteGroups())
	s.ask("when deleted", describeGroups(g))
}

func staticMembership(s *session) {
	if !s.has(kmsg.JoinGroup, 5) {
		return
	}
	g, instance := s.name("g"), new("one")
	request := join(g, "", "t")
	request.InstanceID = instance
	old := s.join("first", request).MemberID
	s.ask("first", syncGroup(g, old, 1, old))
	restarted := s.join("after a restart", request)
	sync := syncGroup(g, restarted.MemberID, restarted.Generation)
	sync.InstanceID = instance
	s.ask("after a restart", sync)
	sync.MemberID = old
	s.ask("when fenced", &kmsg.HeartbeatRequest{Group: g, MemberID: old, InstanceID: instance, Generation: 1})
	s.ask("when fenced", sync)
	request.MemberID = old
	s.ask("when fenced", request)
	s.ask("with an instance", describeGroups(g))
	s.ask("of nobody", &kmsg.LeaveGroupRequest{Group: g})
	for _, member := range []kmsg.LeaveGroupRequestMember{{MemberID: old, InstanceID: instance}, {InstanceID: new("two")}, {InstanceID: instance}} {
		s.ask("by instance", &kmsg.LeaveGroupRequest{Group: g, Members: []kmsg.LeaveGroupRequestMember{member}})
	}
	s.ask("when empty", describeGroups(g))
}

func offsets(s *session) {
	t, g, unknown := s.topic("t", 3), s.name("g"), s.name("unknown")
	s.send(produce(t, 0, encode(plain, "0", "1", "2")))()
	read := func(label, group, topic string, partitions ...int32) {
		s.ask(label, &kmsg.OffsetFetchRequest{Group: group, Topics: []kmsg.OffsetFetchRequestTopic{{Topic: topic, Partitions: partitions}}})
	}
	read("of an unknown group", g, t, 0)
	for _, offset := range []int64{2, 3, 0, 1} {
		s.ask(fmt.Sprint("of ", offset), commit(g, "", -1, t, offset, 0))
		read(fmt.Sprint("of ", offset), g, t, 0, 1)
	}
	for _, metadata := range []string{"", "a\x00é", strings.Repeat("m", 4096), strings.Repeat("m", 4097)} {
		request := commit(g, "", -1, t, 2, 0)
		request.Topics[0].Partitions[0].Metadata = &metadata
		s.ask(fmt.Sprint("with metadata of length ", len(metadata)), request)
		read(fmt.Sprint("with metadata of length ", len(metadata)), g, t, 0)
	}
	withEpoch := commit(s.name("epoch"), "", -1, t, 1, 0)
	withEpoch.Topics[0].Partitions[0].LeaderEpoch = 0
	s.ask("with a leader epoch", withEpoch)
	read("with a leader epoch", withEpoch.Group, t, 0)
	twice := commit(g, "", -1, t, 3, 0, 0)
	twice.Topics[0].Partitions[1].Offset = 1
	s.ask("of a partition twice", twice)
	s.ask("of good and unknown partitions", commit(g, "", -1, t, 0, 1, 3, -1))
	s.ask("of an unknown topic", commit(g, "", -1, unknown, 0, 0))
	s.ask("of no partitions", commit(g, "", -1, t, 0))
	s.ask("beyond the end", commit(s.name("beyond"), "", -1, t, 4, 0))
	s.ask("of a negative offset", commit(s.name("negative"), "", -1, t, -2, 0))
	read("beyond the end", s.name("beyond"), t, 0)
	read("of a negative offset", s.name("negative"), t, 0)
	read("of a partition twice", g, t, 0, 0)
	read("of unknown partitions", g, t, 3, -1)
	read("of an unknown topic", g, unknown, 0)
	read("of no partitions", g, t)
	read("of a group without a name", "", t, 0)
	s.ask("of an empty list", &kmsg.OffsetFetchRequest{Group: g, Topics: []kmsg.OffsetFetchRequestTopic{}})
	if s.has(kmsg.OffsetFetch, 2) {
		s.ask("of all", &kmsg.OffsetFetchRequest{Group: g})
		s.ask("of all in an unknown group", &kmsg.OffsetFetchRequest{Group: unknown})
	}
	if s.has(kmsg.OffsetFetch, 8) {
		first := []kmsg.OffsetFetchRequestGroupTopic{{Topic: t, Partitions: []int32{0}}}
		s.ask("of several groups", &kmsg.OffsetFetchRequest{Groups: []kmsg.OffsetFetchRequestGroup{
			{Group: g, MemberEpoch: -1}, {Group: unknown, MemberEpoch: -1, Topics: first}, {Group: g, MemberID: new("any"), Topics: first},
		}})
		s.ask("of no groups", &kmsg.OffsetFetchRequest{Groups: []kmsg.OffsetFetchRequestGroup{}})
	}
	s.ask("with only offsets", describeGroups(g))

	remove := func(label, group, topic string, partitions ...int32) {
		request := &kmsg.OffsetDeleteRequest{Group: group, Topics: []kmsg.OffsetDeleteRequestTopic{{Topic: topic}}}
		for _, n := range partitions {
			request.Topics[0].Partitions = append(request.Topics[0].Partitions, kmsg.OffsetDeleteRequestTopicPartition{Partition: n})
		}
		s.ask(label, request)
	}
	remove("plain", g, t, 1, 2, 3)
	remove("of an unknown topic", g, unknown, 0)
	remove("of an unknown group", unknown, t, 0)
	remove("of a group without a name", "", t, 0)
	read("after deleting one", g, t, 0, 1)
	member := s.join("with offsets", s.identifyMember(join(g, "", t))).MemberID
	remove("of a subscribed topic", g, t, 0)
	s.send(leave(g, member))()
	s.ask("with offsets", deleteGroups(g))
	read("of a deleted group", g, t, 0)
}
