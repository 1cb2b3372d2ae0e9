package console

import (
	"slices"

	"regent.local/regent/api/wire"
)

// optionTopics orders the options by what they are for.
var optionTopics = []struct {
	title string
	names []string
}{
	{"Delivery", []string{"ordered", "leaseTime", "delayedProcessing", "windowBuffer", "minPopWaitTime"}},
	{"Retries and dead letters", []string{"retryLimit", "retryBackoffMs", "retryBackoffMaxMs", "maxDeliveries", "deadLetterQueue", "dlqAfterMaxRetries", "deadLetterRetentionSeconds"}},
	{"Pushes", []string{"dedupWindowSeconds", "spreadPartitions", "numberedPartitions", "feedQueue", "encryptionEnabled"}},
	{"Retention", []string{"retentionEnabled", "completedRetentionSeconds", "retentionSeconds", "retentionBytes", "retentionMessages", "groupIdleSeconds",
		"maxWaitTimeSeconds", "retentionSinkHold", "retentionSinkHoldMaxSeconds"}},
	{"Compaction", []string{"cleanupPolicy", "minCompactionLagSeconds", "deleteRetentionSeconds"}},
	{"Labels", []string{"namespace", "task"}},
	{"Stored for Queen MQ clients, but not enforced", []string{"priority", "retryDelay", "maxSize", "ttl"}},
}

type optionGroup struct {
	title   string
	options []wire.QueueOption
}

// groupOptions sorts options into topics. A newer database may have options that belong to none.
func groupOptions(options []wire.QueueOption) (groups []optionGroup) {
	other := slices.Clone(options)
	for _, topic := range optionTopics {
		groups = append(groups, optionGroup{topic.title, pickOptions(options, topic.names)})
		other = slices.DeleteFunc(other, func(o wire.QueueOption) bool { return slices.Contains(topic.names, o.Name) })
	}
	if len(other) > 0 {
		groups = append(groups, optionGroup{"Other options", other})
	}
	return groups
}

// pickOptions returns the named options in the order of their names.
func pickOptions(options []wire.QueueOption, names []string) (picked []wire.QueueOption) {
	for _, name := range names {
		if i := slices.IndexFunc(options, func(o wire.QueueOption) bool { return o.Name == name }); i >= 0 {
			picked = append(picked, options[i])
		}
	}
	return picked
}
