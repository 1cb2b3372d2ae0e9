package httpapi_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// pythonFunctions has the rule parameters for some signatures. KEY(x) stands for the key of the default x.
var pythonFunctions = map[string]string{
	"sync(account: int, full=False)": `"names":["account","full"],"required":["account"],"defaults":{"full":"KEY(false)"},
		"bare":true,"firstTypes":["other"]`,
	"clean(days: int = 30, full=False)": `"names":["days","full"],"defaults":{"days":"KEY(30)","full":"KEY(false)"},
		"bare":true,"firstTypes":["other"]`,
	"purge(filter: dict, dry=False)": `"names":["filter","dry"],"required":["filter"],"defaults":{"dry":"KEY(false)"},
		"bare":true,"firstTypes":["object"],"firstMembers":["filter","dry"]`,
	"paint(style: Style)":        `"names":["style"],"required":["style"],"bare":true,"firstTypes":["object"]`,
	"named(user: int, **rest)":   `"names":["user"],"required":["user"],"variadic":true,"firstTypes":["other"]`,
	"send(user: int, text: str)": `"names":["user","text"],"required":["user","text"]`,
}

// TestACallHasOneFormWithAndWithoutEncryption compares the server's rules with those of the database.
func TestACallHasOneFormWithAndWithoutEncryption(t *testing.T) {
	t.Parallel()
	const byName, first, entered = `"regent-arguments":"true"`, `"regent-first-argument":"true"`, `"regent-infer-arguments":"true"`
	// key is the payload that has the same unique key. A case without stored is refused.
	cases := []struct{ function, payload, headers, stored, storedHeaders, key string }{
		{"sync", `{"account":1}`, entered, `1`, ``, `1`},
		{"sync", `{"account":2,"full":false}`, ``, `{"account":2,"full":false}`, byName, `2`},
		{"sync", `{"account":3,"full":true}`, ``, `{"account":3,"full":true}`, byName, `{"account":3,"full":true}`},
		{"sync", `{"account":4,"newer":1}`, ``, `{"account":4,"newer":1}`, ``, `{"account":4,"newer":1}`},
		{"sync", `{"account":null}`, byName, `{"account":null}`, byName, `null`},
		{"clean", `null`, ``, `{}`, byName, `30`},
		{"clean", `{"days":30,"full":true}`, ``, `{"days":30,"full":true}`, byName, `{"full":true}`},
		{"purge", `{"filter":{},"dry":true}`, ``, `{"filter":{},"dry":true}`, byName, `{"filter":{},"dry":true}`},
		{"purge", `{"filter":{"a":1}}`, ``, ``, ``, ``},
		{"purge", `{"filter":{"a":2}}`, entered, `{"a":2}`, ``, `{"a":2}`},
		{"purge", `{"filter":{"filter":{}}}`, byName, `{"filter":{}}`, first, `{"filter":{}}`},
		{"purge", `{"filter":{"a":3}}`, first, `{"filter":{"a":3}}`, first, `{"filter":{"a":3}}`},
		{"purge", `{"filter":"text"}`, ``, `{"filter":"text"}`, first, `{"filter":"text"}`},
		{"paint", `{"style":{"color":1}}`, ``, `{"color":1}`, ``, `{"color":1}`},
		{"named", `1`, ``, `{"user":1}`, byName, `{"user":1}`},
		{"named", `{"user":2,"more":1}`, ``, `{"user":2,"more":1}`, byName, `{"user":2,"more":1}`},
		{"send", `{"user":1,"text":"a"}`, ``, `{"user":1,"text":"a"}`, byName, `{"user":1,"text":"a"}`},
	}
	key := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	keys := strings.NewReplacer("KEY(false)", key("false"), "KEY(30)", key("30"))
	for _, isEncrypted := range []bool{false, true} {
		ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
		for signature, members := range pythonFunctions {
			queue, _, _ := strings.Cut(signature, "(")
			ts.Exec(`SELECT queen.define_job_queue_v1($1, $2::text::jsonb)`, queue, `{"jobs":{"unique":true,"parameters":{`+keys.Replace(members)+`}}}`)
			ts.SetEncryption(queue, isEncrypted)
		}
		for _, c := range cases {
			label := fmt.Sprint(c.function, " ", c.payload, " encrypted: ", isEncrypted)
			r := ts.Post("/api/v1/jobs", fmt.Sprintf(`{"queue":%q,"jobs":[{"payload":%s,"headers":{%s}}]}`, c.function, c.payload, c.headers))
			if c.stored == "" {
				require.Equal(t, http.StatusBadRequest, r.Status, label)
				require.Contains(t, r.Failure(t).Text, "header regent-arguments", label)
				continue
			}
			job := apitest.DecodeOK[wire.EnqueueResponse](t, r).Jobs[0]
			message := apitest.DecodeOK[wire.PopResponse](t, ts.Get("/api/v1/pop/queue/"+c.function)).Messages[0]
			payload, _ := json.Marshal(message.Data)
			require.JSONEq(t, c.stored, string(payload), label)
			var headers []string
			for name, value := range *message.Headers {
				if strings.Contains(name, "argument") && value == "true" {
					headers = append(headers, fmt.Sprintf("%q:%q", name, value))
				}
			}
			require.Equal(t, c.storedHeaders, strings.Join(headers, ","), label)
			var ownHeaders string
			if c.function == "purge" { // as Python marks such an object
				ownHeaders = first
			}
			own := fmt.Sprintf(`{"queue":%q,"applyDefinition":false,"jobs":[{"payload":%s,"unique":true,"headers":{%s}}]}`, c.function, c.key, ownHeaders)
			require.Equal(t, job.Reference, apitest.DecodeOK[wire.EnqueueResponse](t, ts.Post("/api/v1/jobs", own)).Jobs[0].Reference, label)
		}
	}
}
