steps:
  - configure: {queue: q, options: '{"retryLimit":0}'}
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - pop: {queue: q, group: g, batch: 2}
    expect: [{_: a, lease: $l1, attempt: 1}, b]
  - ack: {group: g, lease: $l1, acks: [{id: a, status: retry}]}
    expect: [ok released]
  - pop: {queue: q, group: g, batch: 2}
    expect: [{_: a, lease: $l2, attempt: 2}, b]
  - ack: {group: g, lease: $l2, acks: [{id: a, status: retry}, {id: b, status: retry}]}
    expect: [ok released, ok released]
  - note: retryLimit 0 disposes of the first failed one
    pop: {queue: q, group: g, batch: 2}
    expect: [{_: a, lease: $l3, attempt: 3}, b]
  - ack: {group: g, lease: $l3, acks: [{id: a, status: failed}]}
    expect: [dlq released]
