package kafka

import (
	"context"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"regent.local/regent/db"
)

// eachGroup calls fn for each group, and passes its result to done. After a failure the remaining groups fail in the
// same way at once, instead of each waiting for the database.
func eachGroup[Row any](groups []string, fn func(string) (Row, error), done func(string, Row, error)) {
	var failure error
	for _, group := range groups {
		var row Row
		if failure == nil {
			row, failure = fn(storable(group))
		}
		done(group, row, failure)
	}
}

func descriptionBytes(row db.KafkaDescriptionRow) int {
	return elementBytes*len(row.MemberIds) + lengths(row.MemberIds) + lengths(row.ClientIds) + lengths(row.Metadata) + lengths(row.Assignments)
}

// describeGroups answers DescribeGroups, versions 0 to 5.
//
// Differences from Kafka: it reports no authorized operations, and a group that only workers use is Empty.
func (r *request) describeGroups(in *kmsg.DescribeGroupsRequest, out *kmsg.DescribeGroupsResponse) error {
	eachGroup(in.Groups, func(name string) (db.KafkaDescriptionRow, error) {
		return readCharged(r, descriptionBytes, func(maxBytes int32) (row db.KafkaDescriptionRow, err error) {
			err = r.callOrWithhold(func(ctx context.Context, q db.Querier) (err error) {
				row, err = q.KafkaDescribeGroupUpTo(ctx, db.KafkaDescribeGroupUpToParams{ConsumerGroup: name, MaxBytes: maxBytes, TenantID: r.tenant()})
				return err
			})
			return row, err
		})
	}, func(name string, row db.KafkaDescriptionRow, err error) {
		group := kmsg.NewDescribeGroupsResponseGroup()
		group.Group, group.ErrorCode = name, r.code(err, name)
		group.State, group.ProtocolType, group.Protocol = row.State, row.ProtocolType, row.Protocol
		for i, id := range row.MemberIds {
			group.Members = append(group.Members, kmsg.DescribeGroupsResponseGroupMember{
				MemberID: id, InstanceID: row.InstanceIds[i], ClientID: row.ClientIds[i], ClientHost: row.ClientHosts[i],
				ProtocolMetadata: row.Metadata[i], MemberAssignment: row.Assignments[i],
			})
		}
		out.Groups = append(out.Groups, group)
	})
	return nil
}

// listGroups answers ListGroups, versions 0 to 5.
//
// Differences from Kafka: it includes the groups of workers that read topics. They have the type classic, and so does
// a group that has been empty for an hour.
func (r *request) listGroups(in *kmsg.ListGroupsRequest, out *kmsg.ListGroupsResponse) error {
	var states []string
	for _, state := range in.StatesFilter {
		states = append(states, storable(state))
	}
	size := func(row db.KafkaGroupRow) int { return len(row.Name) + len(row.ProtocolType) }
	rows, err := readList(r, r.call, size, func(ctx context.Context, q db.Querier, _ int32) ([]db.KafkaGroupRow, error) {
		return q.KafkaListGroups(ctx, states, r.tenant())
	})
	out.ErrorCode = r.code(err, "")
	for _, row := range rows {
		if len(in.TypesFilter) == 0 || slices.ContainsFunc(in.TypesFilter, func(name string) bool { return strings.EqualFold(name, row.Type) }) {
			out.Groups = append(out.Groups, kmsg.ListGroupsResponseGroup{
				Group: row.Name, ProtocolType: row.ProtocolType, GroupState: row.State, GroupType: row.Type,
			})
		}
	}
	return nil
}

// deleteGroups answers DeleteGroups, versions 0 to 2.
//
// Differences from Kafka: an empty group id is invalid.
func (r *request) deleteGroups(in *kmsg.DeleteGroupsRequest, out *kmsg.DeleteGroupsResponse) error {
	groups, _ := distinct(in.Groups, itself)
	eachGroup(groups, func(name string) (row db.KafkaOutcomeRow, err error) {
		err = r.call(func(ctx context.Context, q db.Querier) (err error) {
			row, err = q.KafkaDeleteGroup(ctx, name, r.tenant())
			return err
		})
		return row, err
	}, func(name string, row db.KafkaOutcomeRow, err error) {
		out.Groups = append(out.Groups, kmsg.DeleteGroupsResponseGroup{
			Group: name, ErrorCode: r.groupCode(name, err, row.Error, row.Reason),
		})
	})
	return nil
}
