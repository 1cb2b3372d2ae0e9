steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - pop: {queue: q, group: g, batch: 2}
    expect: [{_: a, lease: $l}, b]
  - note: a leased id can still be resolved from its message
    sql: "DELETE FROM queen.log_txns; UPDATE queen.log_partitions SET txns_start = 2, oldest_txn_at = NULL"
  - ack: {group: g, lease: $l, acks: [{id: b}]}
    expect: [ok released]
  - note: an id below the cursor cannot
    ack: {group: g, acks: [{id: a}]}
    expect: ["unresolvable: *"]
