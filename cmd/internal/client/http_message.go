package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"regent.local/regent/api/sdk/go/rest"
)

// Messages returns a page of messages, newest first.
func (c *Routes) Messages(ctx context.Context, r BrowseRequest) ([]BrowsedMessage, error) {
	limit, offset := int32(r.Limit), int32(r.Offset)
	params := &rest.ListMessagesParams{Queue: Optional(r.Queue), Partition: Optional(r.Partition), Status: Optional(r.Status),
		ConsumerGroup: Optional(r.Group), State: Optional(r.State), From: formatTime(r.From), To: formatTime(r.To), Limit: &limit, Offset: &offset,
		Preview: optionalTrue(r.Preview)}
	list, err := Decoded[struct{ Messages []BrowsedMessage }](c.request(ctx, "list messages", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListMessages(ctx, params)
	}))
	return list.Messages, err
}

func optionalTrue(flag bool) *string {
	if !flag {
		return nil
	}
	return new("true")
}

// Message returns one message in detail.
func (c *Routes) Message(ctx context.Context, a MessageAddress) (m BrowsedMessage, err error) {
	if c.CheckPathNames(a.PartitionID, a.TransactionID) != nil {
		return m, a.errNoMessage()
	}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetMessage(ctx, c.segment(a.PartitionID), c.segment(a.TransactionID))
	})
	if notFound(err) {
		return m, a.errNoMessage()
	}
	if err != nil {
		return m, fmt.Errorf("show message: %w", err)
	}
	err = Decode(body, &m)
	return m, err
}

// notFound is like IsNotFound, but also accepts the refusal of a route.
func notFound(err error) bool {
	var status *StatusError
	return errors.As(err, &status) && status.Status == http.StatusNotFound || IsNotFound(err)
}

// DeleteMessage deletes the dead letters of a message and counts them.
func (c *Routes) DeleteMessage(ctx context.Context, a MessageAddress) (int, error) {
	if c.CheckPathNames(a.PartitionID, a.TransactionID) != nil {
		return 0, nil
	}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.DeleteMessage(ctx, c.segment(a.PartitionID), c.segment(a.TransactionID))
	})
	if notFound(err) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("delete the dead letters of a message: %w", err)
	}
	var response struct{ Message string } // ends with their number
	if err := Decode(body, &response); err != nil {
		return 0, err
	}
	number := response.Message[strings.LastIndex(response.Message, " ")+1:]
	return strconv.Atoi(number)
}

// RetryMessage replays the newest dead letter of a message, for all groups or only the one that failed.
func (c *Routes) RetryMessage(ctx context.Context, a MessageAddress, to Recipients) (ReplayResult, error) {
	if c.CheckPathNames(a.PartitionID, a.TransactionID) != nil {
		return ReplayResult{Result: "gone"}, nil
	}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.ClientWithResponses.RetryMessage(ctx, c.segment(a.PartitionID), c.segment(a.TransactionID), func(_ context.Context, r *http.Request) error {
			r.URL.RawQuery = fmt.Sprintf("onlyGroup=%t&allGroups=%t", to.OnlyGroup, to.AllGroups)
			return nil
		})
	})
	return parseReplay("", "retry message", body, err)
}
