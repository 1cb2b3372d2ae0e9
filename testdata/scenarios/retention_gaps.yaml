steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - push: {queue: q, items: [{id: c}]}
  - pop: {queue: q, group: g, autoAck: true}
    expect: [a]
  - note: a deleted prefix is skipped silently
    sql: "SELECT queen._move_log_start(id, 2) FROM queen.log_partitions"
  - depth: {queue: q, group: g}
    expect: {pending: 1}
  - pop: {queue: q, group: g, batch: 9}
    expect: [{_: c, lease: $l}]
  - note: an emptied partition moves the cursor to its head; offsets go on
    sql: "SELECT queen._move_log_start(id, 3) FROM queen.log_partitions"
  - pop: {queue: q, group: fresh, batch: 9}
    expect: []
  - push: {queue: q, items: [{id: d}]}
  - pop: {queue: q, group: fresh, batch: 9}
    expect: [d]
  - note: a leased message can be completed after it was deleted
    ack: {group: g, lease: $l, acks: [{id: c}]}
    expect: [ok released]
  - detail: {queue: q}
    expect: {totals: {total: 1, pending: 1}, segments: {segments: 1, messages: 1}}
