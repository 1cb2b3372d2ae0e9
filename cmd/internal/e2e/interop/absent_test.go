//test:stage
package interop

import "github.com/twmb/franz-go/pkg/kmsg"

// absentFeatures asks for what Regent does not have. Changes are chosen so that they leave Apache Kafka as it was.
func absentFeatures(s *session) {
	t, user := s.topic("t", 1), s.name("user")
	const topic, literal, read, allow = kmsg.ACLResourceTypeTopic, kmsg.ACLResourcePatternTypeLiteral, kmsg.ACLOperationRead, kmsg.ACLPermissionTypeAllow
	s.ask("plain", &kmsg.DescribeACLsRequest{ResourceType: topic, ResourcePatternType: literal, Operation: read, PermissionType: allow})
	s.ask("plain", &kmsg.CreateACLsRequest{Creations: []kmsg.CreateACLsRequestCreation{{
		ResourceType: topic, ResourceName: t, ResourcePatternType: literal, Principal: "User:a", Host: "*", Operation: read, PermissionType: allow,
	}}})
	s.ask("plain", &kmsg.DeleteACLsRequest{Filters: []kmsg.DeleteACLsRequestFilter{{
		ResourceType: topic, ResourcePatternType: literal, Operation: read, PermissionType: allow,
	}}})
	s.ask("plain", &kmsg.DescribeClientQuotasRequest{})
	s.ask("plain", &kmsg.AlterClientQuotasRequest{ValidateOnly: true, Entries: []kmsg.AlterClientQuotasRequestEntry{{
		Entity: []kmsg.AlterClientQuotasRequestEntryEntity{{Type: "user", Name: &user}},
		Ops:    []kmsg.AlterClientQuotasRequestEntryOp{{Key: "producer_byte_rate", Value: 1000}},
	}}})
	s.ask("of all", &kmsg.DescribeUserSCRAMCredentialsRequest{})
	s.ask("of a user", &kmsg.DescribeUserSCRAMCredentialsRequest{Users: []kmsg.DescribeUserSCRAMCredentialsRequestUser{{Name: user}}})
	s.ask("plain", &kmsg.AlterUserSCRAMCredentialsRequest{Deletions: []kmsg.AlterUserSCRAMCredentialsRequestDeletion{{Name: user, Mechanism: 1}}})
	s.ask("of all", &kmsg.ListPartitionReassignmentsRequest{TimeoutMillis: timeoutMillis})
	s.ask("of a partition", &kmsg.ListPartitionReassignmentsRequest{
		TimeoutMillis: timeoutMillis, Topics: []kmsg.ListPartitionReassignmentsRequestTopic{{Topic: t, Partitions: []int32{0}}},
	})
	s.ask("to another broker", &kmsg.AlterPartitionAssignmentsRequest{TimeoutMillis: timeoutMillis, Topics: []kmsg.AlterPartitionAssignmentsRequestTopic{{
		Topic: t, Partitions: []kmsg.AlterPartitionAssignmentsRequestTopicPartition{{Replicas: []int32{1}}},
	}}})
	s.ask("plain", &kmsg.ElectLeadersRequest{TimeoutMillis: timeoutMillis, Topics: []kmsg.ElectLeadersRequestTopic{{Topic: t, Partitions: []int32{0}}}})
	s.ask("plain", &kmsg.ShareGroupHeartbeatRequest{GroupID: s.name("g"), MemberID: "m", SubscribedTopicNames: []string{t}})
}
