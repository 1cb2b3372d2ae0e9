package batch

// Refuse is the result of a Send that fails the batches of some queues without a database call. The others are sent again.
func Refuse[T any](batches []*Batch[T], queues map[string]bool, err error) map[*Batch[T]]Retry {
	retry := map[*Batch[T]]Retry{}
	for _, b := range batches {
		if queues[b.Key.Queue] {
			b.Fail(err)
		} else {
			retry[b] = RetryWaiting
		}
	}
	return retry
}
