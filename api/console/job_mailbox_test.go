package console_test

import (
	"net/http"
	"net/url"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
)

// startWithMailbox is start for a task with a mailbox.
func (s site) startWithMailbox(queue string) (run, string) {
	s.call("resources/queues/"+url.PathEscape(queue)+"/definition", object{"jobs": object{"mailbox": true}})
	return s.start(queue)
}

func TestSendValue(t *testing.T) {
	s := newSite(t)
	_, plain := s.start("mail")
	require.NotContains(t, s.text(plain), "Send value")
	r, address := s.startWithMailbox("chats")
	r.suspend(object{"kind": "mailbox_wait", "name": "turn"})
	page := s.ok(s.get(address))
	require.Contains(t, page.text(), "Waits for A value in “ turn ”")

	dialog, late := s.follow(page, "Send value"), s.follow(page, "Send value")
	require.Contains(t, s.submit(dialog, "value", "yes").text(), "Value is not valid JSON")
	const value = `{"by":"<ada>","limit":9007199254740993}`
	s.ok(s.submit(dialog, "value", value))
	require.Regexp(t, `Value \S+ Unread .*`+regexp.QuoteMeta(value), s.text(address+"&panel=journal"))

	s.sql(`SELECT queen.log_check_jobs_step_v1()`)
	resumed := s.lease("chats")
	resumed.journal("await", object{"kind": "mailbox_wait", "name": "turn"})
	resumed.journal("await", object{"kind": "mailbox_close", "name": "close_mailbox"})
	require.Regexp(t, `Receive turn .*Value \S+ received .*Close mailbox close_mailbox unread values: 0`, s.text(address+"&panel=journal"))
	require.NotContains(t, s.text(address), "Send value")
	refused := s.submit(late, "value", "1")
	require.Equal(t, http.StatusConflict, refused.Code)
	require.Contains(t, refused.text(), "has closed its mailbox")
}
