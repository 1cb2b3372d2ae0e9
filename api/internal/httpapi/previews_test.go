package httpapi_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestListsReturnPreviewsOfLargePayloads(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	ts.Configure(`{"queue":"secret","options":{"encryptionEnabled":true}}`)
	text := func(bytes int) string { return `"` + strings.Repeat("é", bytes/2-1) + `"` }
	type listed struct {
		Data           json.RawMessage
		PayloadPreview *string
		IsEncrypted    bool
	}
	cases := map[string]struct {
		payload string
		want    listed
	}{
		"whole":  {text(16 << 10), listed{Data: []byte(text(16 << 10))}},
		"large":  {text(16<<10 + 2), listed{Data: []byte("null"), PayloadPreview: new(`"` + strings.Repeat("é", 499) + "...")}},
		"secret": {text(100_000), listed{Data: []byte("null"), PayloadPreview: new(""), IsEncrypted: true}},
	}
	for queue, c := range cases {
		ts.PushDeadLetter(queue, "p", "id", c.payload, "g", "failed")
		for _, route := range []string{"messages", "messages/search", "dlq", "dlq/search"} {
			list := func(query string) []listed {
				return apitest.DecodeOK[struct{ Messages []listed }](t, ts.Get("/api/v1/"+route+"?queue="+queue+query)).Messages
			}
			require.Equal(t, []listed{c.want}, list("&preview=true"), "%s of %s", route, queue)
			require.Equal(t, []listed{{Data: []byte(c.payload), IsEncrypted: queue == "secret"}}, list(""), "%s of %s", route, queue)
		}
	}

	ts.PushOne("late", "p", `"`+strings.Repeat("x", 50_000)+`needle"`)
	found := apitest.DecodeOK[wire.MessageSearchPage](t, ts.Get("/api/v1/messages/search?text=needle&preview=true")).Messages[0]
	require.Equal(t, "..."+strings.Repeat("x", 40)+`needle"`, *found.PayloadPreview)

	for _, data := range []string{`1`, text(20_000)} {
		ts.Do("POST", "/api/v1/traces", fmt.Sprintf(`{"partitionId":%q,"transactionId":%q,"data":%s}`, found.PartitionID, found.TransactionID, data))
	}
	traces := apitest.DecodeOK[wire.TraceList](t, ts.Get("/api/v1/traces/"+found.PartitionID+"/"+found.TransactionID+"?preview=true")).Traces
	require.Equal(t, []string{"1", "", "null", `"` + strings.Repeat("é", 999)},
		[]string{string(traces[0].Data), traces[0].DataPreview, string(traces[1].Data), traces[1].DataPreview})
}
