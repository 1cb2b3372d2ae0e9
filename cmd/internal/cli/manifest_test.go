package cli

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

func jsonManifest(payload string) string {
	return `{"queue":"q","schedules":{"s":{"cron":"@daily",` + "\n" + `"payload":` + payload + `}}}`
}

func yamlManifest(payload string) string {
	return "queue: q\nschedules:\n  s:\n    cron: '@daily'\n    payload: " + payload
}

func manifestPayload(t *testing.T, name, text string) string {
	t.Helper()
	queues, err := readManifest(name, []byte(text))
	require.NoError(t, err, text)
	return string(queues[0].schedules["s"].definition.Payload)
}

func TestMalformedPayloadOfAManifestIsRefused(t *testing.T) {
	t.Parallel()
	for _, payload := range []string{
		`NaN`, `{"a":-Infinity}`, `[None]`, `undefined`, `[1 2]`, `{"a":}`, `{"a"}`, `[1 /* one */]`, `{/* a */ "a": 1}`, "\"a\nb\"",
	} {
		for _, name := range []string{"m.json", "standard input"} {
			_, err := readManifest(name, []byte(jsonManifest(payload)))
			require.ErrorContains(t, err, name+":2: not JSON", payload)
		}
	}
	for payload, cause := range map[string]string{
		`{"a": NaN}`: "NaN", `[-Infinity]`: "-Infinity", `.inf`: ".inf", `{a:1}`: "space after the colon",
		`!Ref name`: "!Ref", `!!bool yes`: "yes", `!!set {a, b}`: "!!set",
	} {
		_, err := readManifest("m.yaml", []byte(yamlManifest(payload)))
		require.ErrorContains(t, err, "m.yaml:5: schedules.s.payload: ", payload)
		require.ErrorContains(t, err, cause)
	}
}

func TestUnambiguousPayloadOfAManifestIsKept(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		jsonManifest(`[1e999, "NaN", -0, 1.10]`):              `[1e999,"NaN",-0,1.10]`,
		jsonManifest(`{a: 'b', "c": [True,],}`):               `{"a":"b","c":[true]}`,
		"---\n" + jsonManifest("1") + " # one\n":              `1`,
		jsonManifest("1") + "\n---\n" + `{"queue": "second"}`: `1`,
		yamlManifest(`{"a": "NaN", b: text, c: , "d:e"}`):     `{"a":"NaN","b":"text","c":null,"d:e":null}`,
		yamlManifest("NaN"):                                   `"NaN"`,
	} {
		require.Equal(t, want, manifestPayload(t, "standard input", text))
	}
	require.Equal(t, `"text"`, manifestPayload(t, "m.yml", jsonManifest("text")))
}

func TestPayloadSurvivesAnExportAsYAML(t *testing.T) {
	t.Parallel()
	payloads := []string{`[1e999,"1e999",1.0,-0,1E+2,123456789012345678901234567890,"NaN",{"<<":"~"},[],{}]`}
	random := rand.New(rand.NewPCG(1, 2))
	parts := []string{"a", "1", " ", "\n", "\r", "\t", "#", ": ", "-", "'", "\u0085", "\u00a0", "\ufeff", "é", "<<", "null", "\u2028", "e", ".", "?", "0x", "_", "=", "\x00"}
	for range 500 {
		var text string
		for range random.IntN(5) {
			text += parts[random.IntN(len(parts))]
		}
		quoted := string(client.JSONText(text))
		payloads = append(payloads, `{`+quoted+`:[`+quoted+`],"b":`+quoted+`}`)
	}
	for _, payload := range payloads {
		var exported strings.Builder
		require.NoError(t, term.WriteYAML(&exported, json.RawMessage(jsonManifest(payload))), payload)
		require.Equal(t, manifestPayload(t, "m", jsonManifest(payload)), manifestPayload(t, "m", exported.String()))
	}
	require.Equal(t, payloads[0], manifestPayload(t, "m", jsonManifest(payloads[0])))
}

func TestManifestTakesCleanupPoliciesInAnyOrder(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"delete,compact", "Delete, Compact", "compact, delete"} {
		queues, err := readManifest("m.yaml", []byte("queue: q\noptions:\n  cleanupPolicy: "+policy))
		require.NoError(t, err)
		require.JSONEq(t, `"compact,delete"`, string(queues[0].req.Options["cleanupPolicy"]))
	}
}

func TestManifestNamesAValueThatNeedsQuotes(t *testing.T) {
	t.Parallel()
	const start = "queue: &q q # cron: @daily\ntask: *q\nschedules:\n  s:\n    "
	for _, field := range []string{"cron: */5 * * * *", "cron: * * * * *", "cron: @daily", "{payload: 1, cron: */5 * * * *}"} {
		_, err := readManifest("m.yaml", []byte(start+field))
		require.ErrorContains(t, err, "put the value of cron on line 5 in quotes")
	}
}

func TestManifestNamesAValueThatACommaHasEnded(t *testing.T) {
	t.Parallel()
	for field, text := range map[string]string{
		"cleanupPolicy": "options: {leaseTime: 5, cleanupPolicy: delete,compact}", "cron": "schedules: {s: {cron: 0,15,30 * * * *, payload: 1}}",
	} {
		_, err := readManifest("m.yaml", []byte("queue: q\n"+text))
		require.ErrorContains(t, err, "m.yaml:2: put the value of "+field+" in quotes")
	}
}
