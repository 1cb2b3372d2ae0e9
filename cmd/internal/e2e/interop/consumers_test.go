package interop

import "github.com/twmb/franz-go/pkg/kmsg"

// consumer is a member with group.protocol=consumer. It asks for ranges, on which both brokers agree.
type consumer struct {
	*session
	group, id string
	instance  *string
	epoch     int32
	assigned  []kmsg.ConsumerGroupHeartbeatRequestTopic
}

func (c *consumer) request(epoch int32) *kmsg.ConsumerGroupHeartbeatRequest {
	return &kmsg.ConsumerGroupHeartbeatRequest{Group: c.group, MemberID: c.id, MemberEpoch: epoch, InstanceID: c.instance, RebalanceTimeoutMillis: -1}
}

func (c *consumer) joinRequest(topics ...string) *kmsg.ConsumerGroupHeartbeatRequest {
	request := c.request(0)
	request.RebalanceTimeoutMillis, request.ServerAssignor = 300_000, new("range")
	request.SubscribedTopicNames, request.Topics = topics, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	return request
}

func (c *consumer) beat(label string, request *kmsg.ConsumerGroupHeartbeatRequest) {
	response := c.ask(label, request).(*kmsg.ConsumerGroupHeartbeatResponse)
	if response.ErrorCode == 0 {
		c.epoch = response.MemberEpoch
	}
	if response.Assignment != nil {
		c.assigned = []kmsg.ConsumerGroupHeartbeatRequestTopic{}
		for _, topic := range response.Assignment.Topics {
			c.assigned = append(c.assigned, kmsg.ConsumerGroupHeartbeatRequestTopic(topic))
		}
	}
}

func (c *consumer) plain(label string) { c.beat(label, c.request(c.epoch)) }

func (c *consumer) report(label string) {
	request := c.request(c.epoch)
	request.Topics = c.assigned
	c.beat(label, request)
}

func describeConsumers(groups ...string) kmsg.Request {
	return &kmsg.ConsumerGroupDescribeRequest{Groups: groups}
}

func invalidHeartbeats(s *session) {
	c := &consumer{session: s, group: s.name("g"), id: "a"}
	refused := func(label string, change func(*kmsg.ConsumerGroupHeartbeatRequest)) {
		request := c.joinRequest("t")
		change(request)
		s.ask(label, request)
	}
	refused("in a group without a name", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.Group = "" })
	refused("with an empty instance", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.InstanceID = new("") })
	refused("with an empty rack", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.RackID = new("") })
	refused("without a timeout", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.RebalanceTimeoutMillis = -1 })
	refused("without a subscription", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.SubscribedTopicNames = nil })
	refused("without partitions", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.Topics = nil })
	refused("with an unknown assignor", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.ServerAssignor = new("sticky") })
	refused("with an invalid epoch", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberEpoch = -3 })
	if s.has(kmsg.ConsumerGroupHeartbeat, 1) {
		for _, pattern := range []string{"(", "a)|(b", `(a)\1`, "(?!a)"} {
			refused("with the pattern "+pattern, func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.SubscribedTopicRegex = &pattern })
		}
	}
	s.ask("in an unknown group", c.request(1))
	s.ask("of unknown groups", describeConsumers(c.group, ""))
	s.ask("of nothing", describeConsumers())
	refused("without an id", func(r *kmsg.ConsumerGroupHeartbeatRequest) { r.MemberID, r.Group = "", s.name("anonymous") })
}

func consumers(s *session) {
	t, g := s.topic("t", 3), s.name("g")
	a, b := &consumer{session: s, group: g, id: "a"}, &consumer{session: s, group: g, id: "b", instance: new("one")}
	store := func(label, member string, epoch, partition int32) {
		request := commit(g, member, epoch, t, 0, partition)
		request.Version = 9
		s.ask(label, request)
	}
	a.beat("first", a.joinRequest(t, s.name("later")))
	a.plain("before a report")
	a.report("with a report")
	a.plain("plain")
	full := a.joinRequest(t, s.name("later"))
	full.MemberEpoch, full.Topics = a.epoch, a.assigned
	a.beat("with all fields", full)
	s.ask("of a later epoch", a.request(a.epoch+1))
	s.ask("of a stranger", (&consumer{group: g, id: "x"}).request(1))
	s.ask("of a stranger that leaves", (&consumer{group: g, id: "x"}).request(-1))
	s.ask("of a stable group", describeConsumers(g))
	s.ask("with operations", &kmsg.ConsumerGroupDescribeRequest{Groups: []string{g}, IncludeAuthorizedOperations: true})
	s.ask("of the other protocol", describeGroups(g))
	s.ask("of the other protocol", heartbeat(g, "x", 1))
	s.ask("with members", deleteGroups(g))
	s.listGroupsWith("of the type consumer", &kmsg.ListGroupsRequest{TypesFilter: []string{"Consumer"}})

	first := a.epoch
	b.beat("that waits for a partition", b.joinRequest(t))
	a.plain("that revokes")
	s.ask("during a move", describeConsumers(g))
	s.listGroups("during a move", "reconciling")
	store("of a revoked partition", "a", first, 0)
	a.report("that gives up")
	b.plain("that receives")
	b.report("of the newcomer")
	store("of a kept partition with an older epoch", "a", first, 2)
	store("of a lost partition with an older epoch", "a", first, 0)
	store("of a lost partition", "a", a.epoch, 0)
	store("with a later epoch", "a", a.epoch+1, 2)
	store("of a stranger", "x", a.epoch, 2)
	store("from outside", "", -1, 2)
	s.ask("of a stale member", &kmsg.OffsetFetchRequest{Version: 9, Groups: []kmsg.OffsetFetchRequestGroup{{Group: g, MemberID: new("a"), MemberEpoch: first}}})

	successor := &consumer{session: s, group: g, id: "c", instance: b.instance}
	successor.beat("with an instance in use", successor.joinRequest(t))
	b.beat("that leaves for a restart", b.request(-2))
	s.ask("during a restart", describeConsumers(g))
	successor.beat("after a restart", successor.joinRequest(t))
	s.ask("when replaced", b.request(successor.epoch))
	successor.beat("that leaves for good", successor.request(-1))
	s.ask("after a leave", describeConsumers(g))
	a.plain("after a leave")
	a.report("of all partitions")
	a.beat("that joins again", a.joinRequest(t, s.name("later")))
	a.beat("of the last member", a.request(-1))
	s.ask("when empty", describeConsumers(g))
	s.listGroups("when empty")

	classic := s.identifyMember(join(g, "", t))
	member := s.send(classic)().(*kmsg.JoinGroupResponse).MemberID
	s.ask("of a classic group", describeConsumers(g))
	s.ask("after a change of protocol", &kmsg.OffsetFetchRequest{Group: g, Topics: []kmsg.OffsetFetchRequestTopic{{Topic: t, Partitions: []int32{0, 1, 2}}}})
	s.send(leave(g, member))()
	s.ask("when empty", deleteGroups(g))
}
