package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// Messages implements Client.
func (c *HTTP) Messages(ctx context.Context, r BrowseRequest) ([]BrowsedMessage, error) {
	limit, offset := int32(r.Limit), int32(r.Offset)
	params := &rest.ListMessagesParams{Queue: Optional(r.Queue), Partition: Optional(r.Partition), Status: Optional(r.Status),
		ConsumerGroup: Optional(r.Group), State: Optional(r.State), From: timeText(r.From), To: timeText(r.To), Limit: &limit, Offset: &offset,
		Preview: optionalTrue(r.Preview)}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.ListMessages(ctx, params) })
	if err != nil {
		return nil, fmt.Errorf("list messages: %w", err)
	}
	var list struct {
		Messages []BrowsedMessage `json:"messages"`
	}
	err = Decode(body, &list)
	return list.Messages, err
}

func optionalTrue(flag bool) *string {
	if !flag {
		return nil
	}
	return new("true")
}

func timeText(t *time.Time) *string {
	if t == nil {
		return nil
	}
	text := t.UTC().Format(time.RFC3339Nano)
	return &text
}

// Message implements Client.
func (c *HTTP) Message(ctx context.Context, a MessageAddress) (m BrowsedMessage, err error) {
	if CheckPathNames(a.PartitionID, a.TransactionID) != nil {
		return m, a.errNoMessage()
	}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetMessage(ctx, a.PartitionID, a.TransactionID)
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

func notFound(err error) bool {
	var status *StatusError
	return errors.As(err, &status) && status.Status == http.StatusNotFound
}

// DeleteMessage implements Client.
func (c *HTTP) DeleteMessage(ctx context.Context, a MessageAddress) (int, error) {
	if CheckPathNames(a.PartitionID, a.TransactionID) != nil {
		return 0, nil
	}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.Client.DeleteMessage(ctx, a.PartitionID, a.TransactionID)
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

// RetryMessage implements Client.
func (c *HTTP) RetryMessage(ctx context.Context, a MessageAddress, to Recipients) (ReplayResult, error) {
	if CheckPathNames(a.PartitionID, a.TransactionID) != nil {
		return ReplayResult{Result: "gone"}, nil
	}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		return c.Client.RetryMessage(ctx, a.PartitionID, a.TransactionID, func(_ context.Context, r *http.Request) error {
			r.URL.RawQuery = fmt.Sprintf("onlyGroup=%t&allGroups=%t", to.OnlyGroup, to.AllGroups)
			return nil
		})
	})
	return parseReplay("", "retry message", body, err)
}
