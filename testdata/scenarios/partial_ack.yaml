steps:
  - push: {queue: q, items: [{id: a}, {id: b}, {id: c}, {id: d}]}
  - pop: {queue: q, group: g, batch: 4}
    expect: [{_: a, lease: $l}, b, c, d]
  - note: earlier messages are completed implicitly; the lease is kept for the rest
    ack: {group: g, lease: $l, acks: [{id: b}]}
    expect: [ok]
  - depth: {queue: q, group: g}
    expect: {pending: 2, processing: 2, ready: 0}
  - ack: {group: g, lease: $l, acks: [{id: a}, {id: c}]}
    expect: [noop, ok]
  - ack: {group: g, lease: $l, acks: [{id: d}]}
    expect: [ok released]
  - ack: {group: g, lease: $l, acks: [{id: d}]}
    expect: [noop]
