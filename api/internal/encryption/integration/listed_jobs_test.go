package integration

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestAListedJobHasItsResultsOnlyWithTheKey(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	defineTask(ts, `{"ordered":false}`)
	job := holdJob(ts)
	ts.Do("POST", "/api/v1/progress", fmt.Sprintf(`{%s,"progress":{"done":1}}`, job.members()))
	ts.Do("POST", "/api/v1/outputs", fmt.Sprintf(`{%s,"output":"a\u0000b"}`, job.members()))
	job.complete(ts)
	newest := func(ts *apitest.Server) wire.StoredJob {
		return apitest.DecodeOK[wire.StoredJobPage](t, ts.Post("/api/v1/jobs/query", `{"queue":"q"}`)).Jobs[0]
	}
	listed := newest(ts)
	assert.Equal(t, []string{`{"done":1}`, `"a\u0000b"`, ""}, []string{listed.ProgressText, listed.OutputText, listed.OutputError})

	// Django's client reads the same result as a server without the key.
	var inSQL wire.StoredJob
	require.NoError(t, ts.DB.Pool.QueryRow(t.Context(), `SELECT queen.log_query_jobs_v1('{"queue": "q"}') #> '{jobs,0}'`).Scan(&inSQL))
	for _, listed := range []wire.StoredJob{inSQL, newest(apitest.NewServerOn(t, ts.DB, apitest.WithKeys(apitest.KeyB, "")))} {
		assert.Empty(t, listed.ProgressText+listed.OutputText)
		assert.Contains(t, listed.OutputError, "the output is encrypted")
	}

	job = holdJob(ts)
	ts.Do("POST", "/api/v1/outputs", fmt.Sprintf(`{%s,"output":null,"error":%s}`, job.members(), apitest.Quote(failure)))
	job.complete(ts)
	assert.Equal(t, failure, newest(ts).OutputError)
}
