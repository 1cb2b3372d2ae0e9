steps:
  - push: {queue: q, items: [{id: a}, {id: b}, {id: c}]}
  - pop: {queue: q, group: g, batch: 3}
    expect: [{_: a, lease: $l}, b, c]
  - note: the failure at the lowest offset decides; dlq does not count as a retry
    ack: {group: g, lease: $l, acks: [{id: a}, {id: c, status: failed}, {id: b, status: dlq}]}
    expect: [ok released, ok released, dlq released]
  - dead: {}
    expect: [{_: b, error: Retries exhausted, retries: 0}]
  - pop: {queue: q, group: g, batch: 3}
    expect: [c]
