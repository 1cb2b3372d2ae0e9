package db

import "github.com/stretchr/testify/require"

func (r *jobsRun) applyRetention() {
	r.exec(`CALL queen.run_maintenance_v1()`)
	for _, p := range r.partitions {
		require.NoError(r.t, r.conn.QueryRow(r.ctx, `SELECT log_start FROM queen.partition_head WHERE id = $1`, p.id).Scan(&p.start))
		r.note("retention: %s starts at %d", p.name, p.start)
	}
}
