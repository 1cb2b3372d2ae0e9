package regent

import "regent.local/regent/api/sdk/go/rest"

// outgoing is a message or a timer in a request that has not been sent.
type outgoing struct {
	queue, partition, id *string
	headers              **Headers
}

func pushed(items []rest.PushItem) []outgoing {
	messages := make([]outgoing, len(items))
	for i := range items {
		m := &items[i]
		messages[i] = outgoing{&m.Queue, m.Partition, m.TransactionID, &m.Headers}
	}
	return messages
}

func scheduled(timers []rest.TimerOperation) (messages []outgoing) {
	for i := range timers {
		if t := &timers[i]; t.Op == "schedule" {
			messages = append(messages, outgoing{&t.Queue, t.Partition, t.Txn, &t.Headers})
		}
	}
	return messages
}
