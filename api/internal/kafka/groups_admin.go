package kafka

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/db"
)

const (
	// groupType is what Kafka calls a group of JoinGroup and SyncGroup.
	groupType = "classic"
	// maxGroups limits the groups that one request names.
	maxGroups = 10_000
	// maxDescribedBytes limits the metadata and assignments in a response to DescribeGroups.
	maxDescribedBytes = 128 << 20
)

// eachGroup calls fn for each group, in a transaction of its own, and passes the error to done. After a failure the
// remaining groups fail in the same way at once, instead of each waiting for the database.
func (r *request) eachGroup(groups []string, fn func(context.Context, db.Querier, string) error, done func(string, error) error) error {
	if len(groups) > maxGroups {
		return fmt.Errorf("a %s request names more than %d groups", r.key.Name(), maxGroups)
	}
	var failure error
	for _, group := range groups {
		if failure == nil {
			failure = r.call(func(ctx context.Context, q db.Querier) error { return fn(ctx, q, storable(group)) })
		}
		if err := done(group, failure); err != nil {
			return err
		}
	}
	return nil
}

// describeGroups answers DescribeGroups, versions 0 to 5.
//
// Differences from Kafka: it reports no authorized operations, and a group that only workers use is Empty.
func (r *request) describeGroups(in *kmsg.DescribeGroupsRequest, out *kmsg.DescribeGroupsResponse) error {
	var row db.KafkaDescriptionRow
	size := 0
	return r.eachGroup(in.Groups, func(ctx context.Context, q db.Querier, name string) (err error) {
		row, err = q.KafkaDescribeGroup(ctx, name, r.tenant())
		return err
	}, func(name string, err error) error {
		group := kmsg.NewDescribeGroupsResponseGroup()
		if group.Group, group.ErrorCode = name, r.code(err, name); err != nil {
			row = db.KafkaDescriptionRow{}
		}
		group.State, group.ProtocolType, group.Protocol = row.State, row.ProtocolType, row.Protocol
		for i, id := range row.MemberIds {
			size += len(id) + len(row.ClientIds[i]) + len(row.Metadata[i]) + len(row.Assignments[i])
			group.Members = append(group.Members, kmsg.DescribeGroupsResponseGroupMember{
				MemberID: id, InstanceID: row.InstanceIds[i], ClientID: row.ClientIds[i], ClientHost: row.ClientHosts[i],
				ProtocolMetadata: row.Metadata[i], MemberAssignment: row.Assignments[i],
			})
		}
		if out.Groups = append(out.Groups, group); size > maxDescribedBytes {
			return fmt.Errorf("the described groups have more than %d bytes; describe fewer at a time", maxDescribedBytes)
		}
		return nil
	})
}

// listGroups answers ListGroups, versions 0 to 5.
//
// Differences from Kafka: it includes the groups of workers that read topics. Every group has the type classic.
func (r *request) listGroups(in *kmsg.ListGroupsRequest, out *kmsg.ListGroupsResponse) error {
	var states []string
	for _, state := range in.StatesFilter {
		states = append(states, storable(state))
	}
	var rows []db.KafkaGroupRow
	err := r.call(func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.KafkaListGroups(ctx, states, r.tenant())
		return err
	})
	out.ErrorCode = r.code(err, "")
	if len(in.TypesFilter) > 0 && !slices.ContainsFunc(in.TypesFilter, func(name string) bool { return strings.EqualFold(name, groupType) }) {
		return nil
	}
	for _, row := range rows {
		out.Groups = append(out.Groups, kmsg.ListGroupsResponseGroup{
			Group: row.Name, ProtocolType: row.ProtocolType, GroupState: row.State, GroupType: groupType,
		})
	}
	return nil
}

// deleteGroups answers DeleteGroups, versions 0 to 2.
//
// Differences from Kafka: an empty group id is invalid.
func (r *request) deleteGroups(in *kmsg.DeleteGroupsRequest, out *kmsg.DeleteGroupsResponse) error {
	var row db.KafkaOutcomeRow
	groups, _ := distinct(in.Groups, itself)
	return r.eachGroup(groups, func(ctx context.Context, q db.Querier, name string) (err error) {
		row, err = q.KafkaDeleteGroup(ctx, name, r.tenant())
		return err
	}, func(name string, err error) error {
		out.Groups = append(out.Groups, kmsg.DeleteGroupsResponseGroup{
			Group: name, ErrorCode: r.groupCode(name, err, row.Error, row.Reason),
		})
		return nil
	})
}
