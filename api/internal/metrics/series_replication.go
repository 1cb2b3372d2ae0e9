package metrics

import (
	"math"

	"regent.local/regent/db"
)

// writeReplication writes the replication status of the PostgreSQL server that this process uses.
func writeReplication(e *exposition, r *db.ReplicationRow) {
	write := func(name, help, labels string, value float64) {
		f := series{"queen_replication_" + name, gauge, help}
		e.family(f)
		e.sample(f.name, labels, value)
	}
	write("mode", "1 for the current mode: none, asynchronous, synchronous or standby.", label("mode", r.Mode), 1)
	write("timeline", "PostgreSQL timeline, which rises with each failover; 0 if unknown.", "", float64(r.Timeline))
	write("standbys", "Connected standbys.", "", float64(r.Standbys))
	write("waiting_commits", "Commits that wait for a synchronous standby.", "", float64(r.WaitingCommits))
	write("commits_blocked", "1 while a required synchronous standby is missing or does not respond.", "", boolValue(r.CommitsBlocked))
	write("lag_seconds", "Replay lag of this standby, or of the primary's slowest one; NaN if unknown.", "", orNaN(r.LagSeconds))
	write("lag_bytes", "WAL that this standby, or the primary's slowest one, has not replayed; NaN if unknown.", "", orNaN(r.LagBytes))
}

func orNaN[T int64 | float64](value *T) float64 {
	if value == nil {
		return math.NaN()
	}
	return float64(*value)
}
