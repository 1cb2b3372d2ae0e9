package apitest

import (
	"fmt"
	"net/http"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// QueueKey identifies a queue of the default tenant.
func QueueKey(name string) ident.QueueKey {
	return ident.QueueKey{Tenant: ident.DefaultTenant, Queue: name}
}

// Configure sends a configure request, which must succeed.
func (ts *Server) Configure(body string) wire.ConfigureResponse {
	ts.T.Helper()
	r := ts.Post("/api/v1/configure", body)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var got wire.ConfigureResponse
	r.Decode(ts.T, &got)
	return got
}

// Options returns the options of a queue.
func (ts *Server) Options(queue string) map[string]any {
	ts.T.Helper()
	r := ts.Get("/api/v1/resources/queues/" + queue)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var got struct{ Options map[string]any }
	r.Decode(ts.T, &got)
	return got.Options
}

// SetEncryption turns the encryption of a queue on or off.
func (ts *Server) SetEncryption(queue string, on bool) {
	ts.T.Helper()
	r := ts.Post("/api/v1/configure", fmt.Sprintf(`{"queue":%q,"options":{"encryptionEnabled":%t}}`, queue, on))
	require.Equal(ts.T, http.StatusOK, r.Status)
}

// ControlsPath is the path of the controls of group g on queue q.
const ControlsPath = "/api/v1/consumer-groups/g/queues/q/controls"

// SetControls changes the controls of group g on queue q.
func (ts *Server) SetControls(body string) (controls wire.GroupControls) {
	ts.T.Helper()
	r := ts.Send("PUT", ControlsPath, body)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	r.Decode(ts.T, &controls)
	return controls
}

// PushSwitch and PopSwitch are the paths of the switches that pause all pushes and all pops.
const (
	PushSwitch = "/api/v1/system/maintenance"
	PopSwitch  = "/api/v1/system/maintenance/pop"
)

// SetPaused sets PushSwitch or PopSwitch, and returns the response.
func (ts *Server) SetPaused(target string, on bool) map[string]any {
	ts.T.Helper()
	body := `{"enabled":false}`
	if on {
		body = `{"enabled":true}`
	}
	r := ts.Post(target, body)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var got map[string]any
	r.Decode(ts.T, &got)
	return got
}

// Maintenance returns the state of the switches and of the spool.
func (ts *Server) Maintenance() (status wire.MaintenanceStatus) {
	ts.T.Helper()
	r := ts.Get(PushSwitch)
	require.Equal(ts.T, http.StatusOK, r.Status)
	r.Decode(ts.T, &status)
	return status
}

// CreateAPIKey creates a key and returns it. An empty tenant means the default one.
func (ts *Server) CreateAPIKey(name, role, tenant string) string {
	ts.T.Helper()
	key, hash, err := api.NewKey()
	require.NoError(ts.T, err)
	ts.Exec("SELECT queen.create_api_key_v1($1, $2, $3, nullif($4, '')::uuid)", name, role, hash, tenant)
	return key
}
