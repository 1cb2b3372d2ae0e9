package waiting

import (
	"math"
	"time"

	"regent.local/regent/db"
)

const (
	// pacedRate is the number of messages a second from which a group's claims are paced.
	pacedRate = 400
	// rateWindow is the time over which that rate is averaged.
	rateWindow = 250 * time.Millisecond
	// A pause lasts pausesPerClaim times as long as the claim before it, and at most maxPause.
	pausesPerClaim = 2
	maxPause       = 20 * time.Millisecond
)

// pacing spaces the claims of a group whose consumers keep up with fast producers. Each claim would otherwise get only a
// few messages, and most of a claim's cost does not depend on their number.
//
// A pause follows only a claim that has left nothing, so it delays new messages but never a backlog. It is proportional
// to the claim's duration, and thus short while the database has time to spare.
type pacing struct {
	until     time.Time // waiting pops make no claim before this
	recent    float64   // the delivered messages, each weighted by its age
	countedAt time.Time
	resumes   int // tells a claim whether a backlog has appeared while it ran
}

// resume ends the pause, and prevents those of the running claims, because there may be a backlog.
func (p *pacing) resume() {
	p.until = time.Time{}
	p.resumes++
}

// claimed records a claim that began and ended at these times. resumes is the value of that field when it began.
func (p *pacing) claimed(messages int, leftNothing bool, resumes int, began, now time.Time) {
	p.recent = p.recent*math.Exp(-now.Sub(p.countedAt).Seconds()/rateWindow.Seconds()) + float64(messages)
	p.countedAt, p.until = now, time.Time{}
	if !leftNothing {
		p.resume()
	} else if p.resumes == resumes && p.recent >= pacedRate*rateWindow.Seconds() {
		p.until = now.Add(min(pausesPerClaim*now.Sub(began), maxPause))
	}
}

// isPaused reports whether the group's waiting pops must not claim yet.
func (g *Group) isPaused(now time.Time) bool {
	return g.state == listed && g.list.pacing.until.After(now)
}

// leftNothing reports whether a claim has delivered all that it could find, with room for more. A limit may have cut it
// short without any sign, so that is never assumed of a group with controls.
func (s *Subscription) leftNothing(args db.ClaimParams, rows []db.SliceRow) bool {
	if len(rows) == 0 || s.HasControls || IsFull(args, rows) {
		return false
	}
	for n := 0; len(rows) > 0; rows = rows[n:] {
		if n = SamePartition(rows); rows[n-1].HeadOffset > rows[n-1].LastOffset {
			return false
		}
	}
	return true
}
