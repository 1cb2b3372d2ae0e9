steps:
  - push: {queue: q, items: [{id: a}, {id: b}, {id: c}]}
  - pop: {queue: q, group: g, batch: 2, leaseSeconds: 600}
    expect: [{_: a, lease: $first, attempt: 1}, {_: b, lease: $first, attempt: 1}]
  - note: a live lease hides the partition
    pop: {queue: q, group: g, batch: 2}
    expect: []
  - sql: "UPDATE queen.log_consumers SET lease_expires_at = clock_timestamp() - interval '1 second'"
  - note: the batch comes again from its start, under a new lease, counted
    pop: {queue: q, group: g, batch: 3, leaseSeconds: 600}
    expect: [{_: a, lease: $second, attempt: 2}, {_: b, attempt: 2}, {_: c, attempt: 2}]
  - note: the old lease is void
    ack: {group: g, lease: $first, acks: [{id: a}, {id: b}]}
    expect: [invalid or expired lease, invalid or expired lease]
  - ack: {group: g, lease: $second, acks: [{id: a}, {id: b}, {id: c}]}
    expect: [ok released, ok released, ok released]
  - note: a new batch starts at attempt one
    push: {queue: q, items: [{id: d}]}
  - pop: {queue: q, group: g}
    expect: [{_: d, attempt: 1}]
