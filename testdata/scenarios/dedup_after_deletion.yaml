steps:
  - push: {queue: q, items: [{id: a}]}
    expect: [{_: queued, id: $a}]
  - note: the original's segment is gone but its hash is kept
    sql: "DELETE FROM queen.log_segments; UPDATE queen.log_partitions SET log_start = 1, oldest_live_at = NULL, settled = true"
  - push: {queue: q, items: [{id: a}]}
    expect: [{_: duplicate, id: 00000000-0000-0000-0000-000000000000}]
  - note: the hash is gone, too
    sql: "DELETE FROM queen.log_txns; UPDATE queen.log_partitions SET txns_start = 1, oldest_txn_at = NULL"
  - push: {queue: q, items: [{id: a}]}
    expect: [queued]
