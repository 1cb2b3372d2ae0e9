package metrics

import "regent.local/regent/db"

func writeSinks(e *exposition, sinks []db.SinkStatusRow) {
	write := func(f series, value func(*db.SinkStatusRow) float64) {
		each(e, f, sinks, func(r *db.SinkStatusRow) (string, float64, bool) {
			return label("sink", r.Sink) + "," + label("queue", r.Queue), value(r), true
		})
	}
	write(series{"queen_s3_lag_seconds", gauge, "Age of the time up to which the queue is archived."},
		func(r *db.SinkStatusRow) float64 { return float64(r.LagSeconds) })
	write(series{"queen_s3_failing", gauge, "1 if the latest attempt to archive the queue failed."},
		func(r *db.SinkStatusRow) float64 { return boolValue(r.State == "failing" || r.State == "conflict") })
	write(series{"queen_s3_records_written_total", counter, "Messages archived."},
		func(r *db.SinkStatusRow) float64 { return float64(r.Records) })
	write(series{"queen_s3_records_lost_total", counter, "Messages deleted before they were archived."},
		func(r *db.SinkStatusRow) float64 { return float64(r.RecordsLost) })
}
