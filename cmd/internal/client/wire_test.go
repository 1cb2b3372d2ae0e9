package client

import (
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"regent.local/regent/api/wire"
)

// members returns the JSON member names of structs, including those of embedded ones.
func members(values ...any) (names []string) {
	for _, value := range values {
		for _, field := range reflect.VisibleFields(reflect.TypeOf(value)) {
			if name, _, _ := strings.Cut(field.Tag.Get("json"), ","); name != "" {
				names = append(names, name)
			}
		}
	}
	return names
}

// These types differ from the API's because they keep payloads byte for byte, send nulls or define a command's output.
// A member that the API does not have would silently stay empty.
func TestOwnTypesUseTheMembersOfTheAPI(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		own   any
		api   []string
		added []string // set by this package
	}{
		{Message{}, members(wire.PoppedMessage{}), []string{"queue"}},
		{AckResult{}, members(wire.AckResult{}), nil},
		{ConfigureRequest{}, members(wire.ConfigureRequest{}), nil},
		{DeadLetter{}, members(wire.DeadLetter{}), nil},
		{BrowsedMessage{}, members(wire.MessageDetail{}, wire.BrowsedMessage{}), nil},
		{Timer{}, members(wire.Timer{}, wire.TimerLookup{}), []string{"data"}},
		{ReplayResult{}, members(wire.ReplayResponse{}, wire.ReplayedAs{}, wire.ReplayFailure{}), []string{"transactionId", "failedAt"}},
	} {
		assert.Subset(t, append(c.api, c.added...), members(c.own), "%T", c.own)
	}
}
