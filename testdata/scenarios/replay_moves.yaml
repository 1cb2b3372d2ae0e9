steps:
  - push: {queue: q, items: [{id: a, partition: p, payload: '{"n": 1}'}, {id: b, partition: p}]}
  - pop: {queue: q, group: g}
    expect: [{_: a, lease: $l}]
  - ack: {group: g, lease: $l, acks: [{id: a, status: dlq, error: boom}]}
    expect: [dlq released]
  - dead: {queue: q}
    expect: [{_: a, id: $a, group: g, queue: q, partition: p, data: '{"n": 1}', error: boom, retries: 0}]
  - dead: {queue: other}
    expect: []
  - note: it goes to the tail of its partition, and is no dead letter any more
    replay: {letter: $a}
    expect: {_: moved, queue: q, partition: p, transactionId: a, offset: 2}
  - dead: {queue: q}
    expect: []
  - replay: {letter: $a}
    expect: gone
  - note: it is appended under a new id
    pop: {queue: q, group: g, batch: 9}
    expect: [b, {_: "dlq:*", data: '{"n": 1}'}]
  - note: only the group that failed sees it
    pop: {queue: q, group: h, batch: 9}
    expect: [a, b]
