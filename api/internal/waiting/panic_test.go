package waiting

import (
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// The process may be an application's, so a fault in a timer or goroutine must cost only time.
func TestAFaultIsLoggedAndRepaired(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(*Group){
		"a listed group without a list": func(g *Group) { g.list = nil },
		"a list without its map":        func(g *Group) { g.list.entries = nil },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, log := newTestServer(newFakeDatabase(1), 10*time.Second), new(strings.Builder)
				defer s.stop()
				s.Log = slog.New(slog.NewTextHandler(log, nil))
				p, pop := s.db.addPartition("a"), wholeQueue("a", "g")
				result := s.waitLater(pop)
				time.Sleep(2 * time.Second)
				require.True(t, s.IsListed(pop.QueueKey, "g"))
				s.mu.Lock()
				damage(s.groups[pop.Key])
				s.mu.Unlock()
				time.Sleep(3 * idleTimeout)
				s.db.locked(func() { s.db.push(p) })
				require.Len(t, <-result, 1)
				require.Equal(t, 1, strings.Count(log.String(), "level=ERROR"), log.String())
			})
		})
	}
}
