package regent

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// lateResponse is a transport that answers with this body after a second. It answers the check of the release at once.
type lateResponse string

func (body lateResponse) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Path != "/livez" && !sleep(r.Context(), time.Second) {
		return nil, r.Context().Err()
	}
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(string(body)))}, nil
}

func (body lateResponse) client(t *testing.T) *Client {
	c, err := New("http://regent.invalid", WithHTTPClient(&http.Client{Transport: body}))
	require.NoError(t, err)
	return c
}

func TestASharedPushEndsOnlyWhenAllItsCallersHaveLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := lateResponse(`[{"status": "queued"}, {"status": "queued"}]`).client(t)
		leavingAfter := func(d time.Duration) collectedPush {
			ctx, cancel := context.WithTimeout(t.Context(), d)
			t.Cleanup(cancel)
			return collectedPush{ctx: ctx}
		}
		for patience, stored := range map[time.Duration]bool{time.Minute: true, 2 * time.Millisecond: false} {
			messages := []collectedPush{leavingAfter(time.Millisecond), leavingAfter(patience)}
			c.pushTogether(messages)
			require.Equal(t, stored, messages[1].err == nil, patience)
		}
	})
}

func TestOnlyTheFailedMessageOfASharedPushIsSentAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		messages := []collectedPush{{ctx: t.Context()}, {ctx: t.Context()}}
		lateResponse(`[{"status": "failed"}, {"status": "queued"}]`).client(t).pushTogether(messages)
		require.Equal(t, []error{errSendAlone, nil}, []error{messages[0].err, messages[1].err})
	})
}
