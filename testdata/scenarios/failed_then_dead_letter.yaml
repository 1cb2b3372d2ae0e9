steps:
  - configure: {queue: q, options: '{"retryLimit":1}'}
  - push: {queue: q, items: [{id: a}, {id: b, payload: '{"x": "\u0000",  "n":1e400}'}, {id: c}]}
  - pop: {queue: q, group: g, batch: 3}
    expect: [{_: a, lease: $l1}, b, c]
  - note: messages before the failed one stay completed and the rest are redelivered
    ack: {group: g, lease: $l1, acks: [{id: a}, {id: b, status: failed, error: first}, {id: c}]}
    expect: [ok released, ok released, ok released]
  - dead: {}
    expect: []
  - pop: {queue: q, group: g, batch: 3}
    expect: [{_: b, lease: $l2, attempt: 2}, c]
  - note: retryLimit 1 is one redelivery; now the budget is used
    ack: {group: g, lease: $l2, acks: [{id: b, status: failed, error: boom}]}
    expect: [dlq released]
  - dead: {}
    expect: [{_: b, group: g, error: boom, retries: 1, data: '{"x": "\u0000",  "n":1e400}'}]
  - note: the next message starts at its first attempt
    pop: {queue: q, group: g, batch: 3}
    expect: [{_: c, attempt: 1}]
  - detail: {queue: q}
    expect: {totals: {total: 3, pending: 1, processing: 1, completed: 1, failed: null, deadLetter: 1}}
