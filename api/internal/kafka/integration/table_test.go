package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A cell names the tests of one part of the Kafka listener together with one other feature, or gives the reason why
// the two cannot interact. The first test of a cell is judged by what a consumer receives.
type cell struct {
	tests  []string
	reason string
}

func tested(tests ...string) cell { return cell{tests: tests} }

// interactions has a row for each feature that changes a log or a position. Add one with a new feature of that kind.
var interactions = map[string]struct{ producers, transactions, groups cell }{
	"retention": {
		producers:    tested("TestRetentionChangesNothingForProducers"),
		transactions: tested("TestRetentionKeepsTheInputOfAnOpenTransaction", "TestRetentionChangesNothingForProducers"),
		groups:       tested("TestRetentionWaitsForAGroupFromItsFirstJoin", "TestAGroupThatRetentionHasPassedContinuesAtTheStartOfTheLog"),
	},
	"compaction": {
		producers:    tested("TestCompactionKeepsTheLastCommittedRecordOfEachKey"),
		transactions: tested("TestCompactionKeepsTheLastCommittedRecordOfEachKey"),
		groups:       tested("TestCompactionKeepsTheLastCommittedRecordOfEachKey", "TestFetchReachesTheEndWithoutEmptyBatches"),
	},
	"dead letters and redrives": {
		producers:    tested("TestARedrivenRecordIsTheOneThatWasProduced"),
		transactions: tested("TestARedriveToOneGroupIsNotLostToItsKafkaConsumers", "TestALateCommitDoesNotUndoASeek"),
		groups:       tested("TestARedriveToOneGroupIsNotLostToItsKafkaConsumers", "TestFetchPassesOverWhatIsNotForIt"),
	},
	"timers": {
		producers:    tested("TestTimersFireBetweenBatchesAndTransactions"),
		transactions: tested("TestTimersFireBetweenBatchesAndTransactions"),
		groups:       tested("TestTimersFireBetweenBatchesAndTransactions"),
	},
	"seeks": {
		producers:    cell{reason: "A seek changes only cursors, which a produce neither reads nor locks."},
		transactions: tested("TestALateCommitDoesNotUndoASeek", "TestATransactionCommitsWhollyOrNotAtAll"),
		groups:       tested("TestASeekMovesARunningConsumer", "TestALateCommitDoesNotUndoASeek"),
	},
	"pauses and delays of a topic or of the servers": {
		producers:    tested("TestAHeldTopicDeliversNothingUntilItIsReleased", "TestNoBatchOvertakesOneThatWasRefusedDuringAPause"),
		transactions: tested("TestACommitSurvivesAPauseAndADeletedTopic", "TestAHeldTopicDeliversNothingUntilItIsReleased"),
		groups:       tested("TestAHeldTopicDeliversNothingUntilItIsReleased", "TestADelayHoldsBackOnlyTheYoungRecords"),
	},
	"pauses and limits of a group": {
		producers:    cell{reason: "Controls belong to a group, and a batch names none."},
		transactions: tested("TestControlsAreRefusedForAGroupThatKafkaConsumersUse"),
		groups: tested("TestKafkaConsumersWaitWhileTheirGroupIsPaused", "TestKafkaConsumersOfALimitedGroupGetAnError",
			"TestControlsAreRefusedForAGroupThatKafkaConsumersUse"),
	},
	"workers": {
		producers:    tested("TestKafkaAndNativeProducersAgree"),
		transactions: tested("TestNoReaderSeesATransactionUntilItCommits", "TestATransactionCommitsWhollyOrNotAtAll"),
		groups:       tested("TestWorkersAndKafkaConsumersTakeTurns"),
	},
	"feeds": {
		producers:    tested("TestAFeedCopiesWhatKafkaProducersHaveCommitted"),
		transactions: tested("TestAFeedCopiesWhatKafkaProducersHaveCommitted"),
		groups:       tested("TestKafkaClientsReadAFeedButCannotBreakIt"),
	},
	"encryption": {
		producers:    tested("TestEncryptionCanChangeUnderAProducer", "TestEveryRecordReturnsByteForByte"),
		transactions: tested("TestATransactionCommitsWhollyOrNotAtAll", "TestACommitSurvivesAPauseAndADeletedTopic"),
		groups:       tested("TestAConsumerWaitsAtARecordThatTheServerCannotDecrypt"),
	},
	"open application transactions": {
		producers:    tested("TestNobodyPassesThePushOfAnOpenApplicationTransaction", "TestAProducerWaitsInOrderForAnApplicationTransaction"),
		transactions: tested("TestNobodyPassesThePushOfAnOpenApplicationTransaction", "TestCommitsThatWaitForALockLeaveConnectionsToOthers"),
		groups:       tested("TestAnApplicationTransactionThatPopsLosesNothingToKafkaConsumers", "TestNobodyPassesThePushOfAnOpenApplicationTransaction"),
	},
	"deletion of a topic or a group": {
		producers:    tested("TestATopicThatIsCreatedAgainIsReadFromItsStart"),
		transactions: tested("TestACommitSurvivesAPauseAndADeletedTopic", "TestALateCommitDoesNotUndoASeek"),
		groups:       tested("TestATopicThatIsCreatedAgainIsReadFromItsStart", "TestALateCommitDoesNotUndoASeek"),
	},
	"restore of a dump": {
		producers:    tested("TestClientsNoticeTheRestoreOfADump"),
		transactions: tested("TestClientsNoticeTheRestoreOfADump"),
		groups:       tested("TestClientsNoticeTheRestoreOfADump"),
	},
	"recovery of a physical backup": {
		producers:    tested("TestClientsNoticeTheRecoveryOfAPhysicalBackup"),
		transactions: tested("TestClientsNoticeTheRecoveryOfAPhysicalBackup"),
		groups:       tested("TestClientsNoticeTheRecoveryOfAPhysicalBackup"),
	},
	// TestKafkaClients fails over to a synchronous standby. An asynchronous one is a physical backup.
	"failover": {
		producers:    tested("TestKafkaClients", "TestClientsNoticeTheRecoveryOfAPhysicalBackup"),
		transactions: tested("TestKafkaClients", "TestNoCommitSucceedsAfterAnAsynchronousFailoverUntilAnAbort"),
		groups:       tested("TestKafkaClients", "TestClientsNoticeTheRecoveryOfAPhysicalBackup", "TestAnOutdatedDatabaseDoesNotResetAKafkaConsumer"),
	},
}

func TestEveryInteractionHasATestOrAReason(t *testing.T) {
	t.Parallel()
	var source strings.Builder
	for _, pattern := range []string{"*_test.go", "../../integration/kafka_*_test.go", "../../../../cmd/internal/e2e/cluster/kafka_*_test.go"} {
		files, err := filepath.Glob(pattern)
		require.NoError(t, err)
		for _, file := range files {
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			source.Write(text)
		}
	}
	for feature, row := range interactions {
		for _, c := range []cell{row.producers, row.transactions, row.groups} {
			require.NotEqual(t, len(c.tests) == 0, c.reason == "", "%s needs either tests or a reason", feature)
			for _, name := range c.tests {
				require.True(t, strings.Contains(source.String(), fmt.Sprintf("\nfunc %s(", name)), "%s: there is no %s", feature, name)
			}
		}
	}
}
