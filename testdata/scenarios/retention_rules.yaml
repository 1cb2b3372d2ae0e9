steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - push: {queue: q, items: [{id: c}]}
  - note: nothing is deleted without a cutoff, and nothing is consumed without a cursor
    sql: "SELECT queen._retention_step(id, queen._retention_rules(NULL, now() + interval '1 hour')) FROM queen.log_partitions"
  - depth: {queue: q}
    expect: {pending: 3}
  - pop: {queue: q, group: g, batch: 1, autoAck: true}
    expect: [a]
  - note: a partly consumed segment is kept
    sql: "SELECT queen._retention_step(id, queen._retention_rules(NULL, now() + interval '1 hour')) FROM queen.log_partitions"
  - detail: {queue: q}
    expect: {totals: {total: 3}}
  - pop: {queue: q, group: g, batch: 1, autoAck: true}
    expect: [b]
  - sql: "SELECT queen._retention_step(id, queen._retention_rules(NULL, now() + interval '1 hour')) FROM queen.log_partitions"
  - detail: {queue: q}
    expect: {totals: {total: 1}}
  - note: retention by age deletes unread messages and reports them
    sql: "SELECT queen._retention_step(id, queen._retention_rules(now() + interval '1 hour')) FROM queen.log_partitions"
  - pop: {queue: q, group: g, batch: 9}
    expect: []
  - query: "SELECT string_agg(concat_ws(' ', retention_type, messages_deleted, unread_deleted), ', ' ORDER BY first_offset) FROM queen.retention_history"
    expect: completed_retention 2 0, retention 1 1
