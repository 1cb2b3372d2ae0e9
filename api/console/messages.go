package console

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// messageFilters are the search parameters besides the queue. The page and the API use the same names.
var messageFilters = []string{"partition", "transactionId", "messageId", "key", "text", "match", "from", "to", "offset", "order"}

// searchTime is how long a page continues a search that has found nothing before it asks the user.
const searchTime = 400 * time.Millisecond

func messagesPage(r *request) (ui.Heading, []panel) {
	order := r.field("order", "Order in a partition", "")
	order.Choices = []ui.Choice{{Label: "Newest first"}, {Value: "oldest", Label: "Oldest first"}}
	list := panel{id: "messages", load: loadMessages, controls: ui.Filter("Search", nil,
		r.field("queue", "Queue", "All"), r.field("partition", "Partition", "All"), r.field("transactionId", "Transaction id", ""),
		r.field("messageId", "Message id", ""), r.field("key", "Key", ""), r.field("text", "Payload contains", ""), r.field("match", "Payload has field", "e.g. order.id=102"),
		r.field("from", "From", "e.g. 15m ago"),
		r.field("to", "To", "Now"), r.field("offset", "Start at offset", ""), order)}
	switch filters := r.filters(messageFilters...); {
	case len(filters) == 0:
		list.load, list.live = loadNewestMessages, true
	case len(filters) == 1 && filters.Has("partition") && r.queue() != "":
		list.live = true
	}
	return listHeading(r, "Messages"), []panel{list}
}

func messageQuery(r *request) (url.Values, error) {
	query := r.listQuery(append([]string{"queue"}, messageFilters...)...)
	resolveMatch(query)
	return query, resolveTimes(query, "from", "to")
}

func loadMessages(r *request) (ui.Node, error) {
	query, err := messageQuery(r)
	if err != nil {
		return nil, err
	}
	return messageResults(r, query, r.emptyList(nil, messageFilters...))
}

// firstMessages continues a search until it finds something, or for searchTime.
func firstMessages(r *request, query url.Values) (wire.MessageSearchPage, error) {
	deadline, previews := time.Now().Add(searchTime), with(query, "preview", "true")
	found, err := get[wire.MessageSearchPage](r, "messages/search", previews)
	for err == nil && len(found.Messages) == 0 && found.Next != "" && time.Now().Before(deadline) {
		found, err = get[wire.MessageSearchPage](r, "messages/search", with(previews, "after", found.Next))
	}
	return found, err
}

func messageResults(r *request, query url.Values, empty ui.Node) (ui.Node, error) {
	found, err := firstMessages(r, query)
	switch {
	case len(found.Messages) > 0:
		order := "Ordered by queue and partition, because there is more than one page."
		if found.Next == "" && !query.Has("after") || query.Has("queue") && query.Has("partition") {
			order = sortByTime(found.Messages, query.Get("order"))
		}
		return ui.Join(messageTable(found.Messages, query.Get("text")), r.pager(order, found.Next, exportButton("export", query))), err
	case found.Next != "":
		return ui.Empty("No match so far", "The search has not covered all messages yet. A queue, partition or time range makes it faster.",
			ui.LinkButton(r.here("after", found.Next), "Continue searching")), err
	case query.Has("after"):
		return ui.Empty("No more matches", "The search is complete.", ui.LinkButton(r.here(), "First page")), err
	}
	return empty, err
}

// sortByTime merges the partitions of a search result, and names the order. Messages of one push keep their order.
func sortByTime(messages []wire.StoredMessage, order string) string {
	direction, label := -1, "Newest first."
	if strings.EqualFold(order, "oldest") {
		direction, label = 1, "Oldest first."
	}
	slices.SortStableFunc(messages, func(a, b wire.StoredMessage) int { return direction * a.CreatedAt.Compare(b.CreatedAt) })
	return label
}

func loadNewestMessages(r *request) (ui.Node, error) {
	list, err := get[wire.MessageList](r, "messages", with(r.filters("queue"), "from", epoch, "limit", pageSize, "preview", "true"))
	if err != nil || len(list.Messages) == 0 {
		return ui.Empty("No messages", "New messages appear here as they arrive.", pushCommand(cmp.Or(r.queue(), "orders"))), err
	}
	var messages []wire.StoredMessage
	for _, m := range list.Messages {
		messages = append(messages, wire.StoredMessage{
			Queue: m.Queue, Partition: m.Partition, PartitionID: m.PartitionID, Offset: m.Segment.Seq + m.Segment.FrameIdx,
			TransactionID: orZero(m.TransactionID), CreatedAt: m.CreatedAt, IsEncrypted: m.IsEncrypted, Data: m.Data, Headers: m.Headers,
			PayloadPreview: m.PayloadPreview,
		})
	}
	return ui.Join(messageTable(messages, ""), ui.Footer("The newest messages of the 10,000 partitions written last. A search covers all partitions.",
		exportButton("export", r.filters("queue")), ui.LinkButton(r.here("order", "oldest"), "Browse all"))), nil
}

func pushCommand(queue string) ui.Node {
	return ui.Command(`echo '{"hello": "world"}' | ` + command("push", []string{queue}))
}

func messageTable(messages []wire.StoredMessage, searched string) ui.Node {
	table := ui.NewTable("Messages", ui.Col("Transaction id"), ui.Col("Queue"), ui.Col("Partition"), ui.Num("Offset"), ui.Col("Payload"), ui.Col("Stored"))
	for _, m := range messages {
		address := messageURL(m.PartitionID, m.Offset)
		table.Add(address, ui.Link(address, idExcerpt(m.TransactionID)), ui.Name(m.Queue), partitionLink(m.Queue, m.Partition),
			offsetText(m.Offset), recordExcerpt(m, searched), ui.Time(m.CreatedAt))
	}
	return table
}

func messageURL(partitionID string, offset int64) string {
	return link("message", "partitionId", partitionID, "offset", fmt.Sprint(offset))
}

func offsetText(offset int64) ui.Node { return ui.Text(fmt.Sprint(offset)) }
