package kafka

import (
	"context"
	"net"
	"strings"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/db"
)

// groupError returns err, or else the error that a group function has reported by its name, or nil if that is empty.
func groupError(err error, name, reason string) error {
	switch {
	case err != nil || name == "":
		return err
	case reason == "":
		return refusalOf(&name, nil)
	}
	return refusalOf(&name, &reason)
}

// groupCode returns the code for the outcome of a group function. The errors that are steps of every rebalance are
// neither logged nor counted.
func (r *request) groupCode(group string, err error, name, reason string) int16 {
	if kind := errorsByName[name]; err == nil && (kind == kerr.MemberIDRequired || kind == kerr.RebalanceInProgress || kind == kerr.UnstableOffsetCommit) {
		return kind.Code
	}
	return r.code(groupError(err, name, reason), group)
}

// storable replaces a string that PostgreSQL cannot hold with a control character, which is no valid name or id.
func storable(s string) string {
	if !utf8.ValidString(s) || strings.ContainsRune(s, 0) {
		return "\x01"
	}
	return s
}

func storableOrNil(s *string) *string {
	if s == nil {
		return nil
	}
	return new(storable(*s))
}

// findCoordinator names the only broker. Any server can answer for any group or transaction.
func (r *request) findCoordinator(in *kmsg.FindCoordinatorRequest, out *kmsg.FindCoordinatorResponse) error {
	err := r.authorize()
	if in.CoordinatorType != 0 && in.CoordinatorType != 1 {
		err = refuse(kerr.InvalidRequest, "coordinator type %d is not supported", in.CoordinatorType)
	}
	if out.ErrorCode, out.ErrorMessage = r.describe(err, in.CoordinatorKey); err != nil {
		out.NodeID, out.Port = -1, -1
		return nil
	}
	out.NodeID = nodeID
	out.Host, out.Port = r.broker()
	return nil
}

// subscribedTopics returns the topics with which a consumer's metadata begins in every version. Other metadata is opaque.
func subscribedTopics(in *kmsg.JoinGroupRequest) (topics []string) {
	if in.ProtocolType != "consumer" {
		return nil
	}
	seen := map[string]bool{}
	for _, protocol := range in.Protocols {
		b := kbin.Reader{Src: protocol.Metadata}
		b.Int16() // the version
		for n := b.ArrayLen(); n > 0 && b.Ok(); n-- {
			if topic := b.String(); b.Ok() && !seen[topic] && lookupName(topic) == topic && topic != "\x01" {
				seen[topic], topics = true, append(topics, topic)
			}
		}
	}
	return topics
}

// joinGroup answers JoinGroup, versions 0 to 7. Unlike Kafka, it refuses a group that workers are using on one of the
// topics, and it may notice the end of the initial delay up to a second late.
func (r *request) joinGroup(in *kmsg.JoinGroupRequest, out *kmsg.JoinGroupResponse) error {
	host, _, _ := net.SplitHostPort(r.socket.RemoteAddr().String())
	args := db.KafkaJoinGroupParams{
		ConsumerGroup: storable(in.Group), MemberID: storable(in.MemberID), InstanceID: storableOrNil(in.InstanceID),
		ProtocolType: storable(in.ProtocolType), Topics: subscribedTopics(in), RequireMemberID: in.Version >= 4,
		SessionTimeoutMs: in.SessionTimeoutMillis, RebalanceTimeoutMs: in.RebalanceTimeoutMillis,
		ClientID: storable(r.clientID), ClientHost: "/" + host, TenantID: r.tenant(),
		InitialDelayMs: int32(r.cfg.RebalanceDelay.Milliseconds()),
	}
	for _, protocol := range in.Protocols {
		args.Protocols = append(args.Protocols, storable(protocol.Name))
		args.Metadata = append(args.Metadata, protocol.Metadata)
	}
	var row db.KafkaJoinRow
	err := r.untilAnswered(in.Group, func(ctx context.Context, q db.Querier, repeated bool) (_ bool, err error) {
		var next db.KafkaJoinRow
		if repeated {
			next, err = q.KafkaAwaitJoin(ctx, db.KafkaAwaitJoinParams{
				ConsumerGroup: args.ConsumerGroup, MemberID: row.MemberID, InstanceID: args.InstanceID, TenantID: args.TenantID,
			})
		} else {
			next, err = q.KafkaJoinGroup(ctx, args)
		}
		if err == nil {
			row = next
		}
		return row.Waiting, err
	})
	if out.ErrorCode = r.groupCode(in.Group, err, row.Error, row.Reason); err != nil {
		out.Generation, out.MemberID = -1, in.MemberID
		return nil
	}
	out.Generation, out.ProtocolType, out.Protocol = row.Generation, row.ProtocolType, row.Protocol
	out.LeaderID, out.MemberID = row.Leader, row.MemberID
	for i, id := range row.MemberIds {
		out.Members = append(out.Members, kmsg.JoinGroupResponseMember{
			MemberID: id, InstanceID: row.InstanceIds[i], ProtocolMetadata: row.Metadata[i],
		})
	}
	return nil
}

func (r *request) syncGroup(in *kmsg.SyncGroupRequest, out *kmsg.SyncGroupResponse) error {
	if in.Version >= 5 && (in.ProtocolType == nil || in.Protocol == nil) {
		err := refuse(kerr.InconsistentGroupProtocol, "this version of SyncGroup needs a protocol type and a protocol")
		out.ErrorCode = r.code(err, in.Group)
		return nil
	}
	args := db.KafkaSyncGroupParams{
		ConsumerGroup: storable(in.Group), MemberID: storable(in.MemberID), InstanceID: storableOrNil(in.InstanceID),
		Generation: in.Generation, ProtocolType: storableOrNil(in.ProtocolType), Protocol: storableOrNil(in.Protocol),
		TenantID: r.tenant(),
	}
	for _, member := range in.GroupAssignment {
		args.MemberIds = append(args.MemberIds, storable(member.MemberID))
		args.Assignments = append(args.Assignments, member.MemberAssignment)
	}
	var row db.KafkaSyncRow
	err := r.untilAnswered(in.Group, func(ctx context.Context, q db.Querier, repeated bool) (_ bool, err error) {
		if args.Repeated = repeated; repeated {
			args.MemberIds, args.Assignments = nil, nil // only a follower waits, and its assignments are ignored
		}
		row, err = q.KafkaSyncGroup(ctx, args)
		return row.Waiting, err
	})
	if out.ErrorCode = r.groupCode(in.Group, err, row.Error, row.Reason); out.ErrorCode == 0 {
		out.ProtocolType, out.Protocol, out.MemberAssignment = row.ProtocolType, row.Protocol, row.Assignment
	}
	return nil
}

func (r *request) heartbeat(in *kmsg.HeartbeatRequest, out *kmsg.HeartbeatResponse) error {
	var row db.KafkaOutcomeRow
	err := r.call(func(ctx context.Context, q db.Querier) (err error) {
		row, err = q.KafkaHeartbeat(ctx, db.KafkaHeartbeatParams{
			ConsumerGroup: storable(in.Group), MemberID: storable(in.MemberID), InstanceID: storableOrNil(in.InstanceID),
			Generation: in.Generation, TenantID: r.tenant(),
		})
		return err
	})
	out.ErrorCode = r.groupCode(in.Group, err, row.Error, row.Reason)
	return nil
}

func (r *request) leaveGroup(in *kmsg.LeaveGroupRequest, out *kmsg.LeaveGroupResponse) error {
	members := in.Members
	if in.Version < 3 {
		members = []kmsg.LeaveGroupRequestMember{{MemberID: in.MemberID}}
	}
	args := db.KafkaLeaveGroupParams{ConsumerGroup: storable(in.Group), TenantID: r.tenant()}
	for _, member := range members {
		args.MemberIds = append(args.MemberIds, storable(member.MemberID))
		args.InstanceIds = append(args.InstanceIds, storableOrNil(member.InstanceID))
	}
	var rows []db.KafkaOutcomeRow
	err := r.call(func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.KafkaLeaveGroup(ctx, args)
		return err
	})
	if out.ErrorCode = r.code(err, in.Group); err != nil {
		return nil
	}
	r.groups.signal(r.tenant(), in.Group)
	for i, row := range rows {
		code := r.groupCode(in.Group, nil, row.Error, row.Reason)
		if in.Version < 3 || code == kerr.InvalidGroupID.Code {
			out.ErrorCode = code
			break
		}
		out.Members = append(out.Members, kmsg.LeaveGroupResponseMember{
			MemberID: members[i].MemberID, InstanceID: members[i].InstanceID, ErrorCode: code,
		})
	}
	return nil
}
