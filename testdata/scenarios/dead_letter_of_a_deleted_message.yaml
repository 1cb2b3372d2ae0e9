steps:
  - push: {queue: q, items: [{id: a}]}
  - pop: {queue: q, group: g}
    expect: [{_: a, lease: $l}]
  - sql: "SELECT queen._move_log_start(id, 1) FROM queen.log_partitions"
  - sql: "SELECT queen._reclaim_prefix(id, 100) FROM queen.log_partitions"
  - ack: {group: g, lease: $l, acks: [{id: a, status: dlq, error: boom}]}
    expect: [dlq released]
  - dead: {}
    expect: [{_: a, data: null, error: "boom *"}]
