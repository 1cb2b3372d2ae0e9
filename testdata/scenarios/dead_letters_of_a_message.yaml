steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - pop: {queue: q, group: g}
    expect: [{_: a, lease: $l}]
  - note: only a dead letter can be retried or deleted
    retry: {letter: a}
    expect: gone
  - forget: {letter: a}
    expect: "0"
  - ack: {group: g, lease: $l, acks: [{id: a, status: dlq}]}
  - pop: {queue: q, group: h}
    expect: [{_: a, lease: $m}]
  - ack: {group: h, lease: $m, acks: [{id: a, status: dlq}]}
  - pop: {queue: q, group: g}
    expect: [{_: b, lease: $n}]
  - ack: {group: g, lease: $n, acks: [{id: b, status: dlq}]}
  - note: the newest of the message, that of group h
    retry: {letter: a}
    expect: {_: moved, transactionId: a, offset: 2}
  - dead: {queue: q}
    expect: [{_: a, group: g}, b]
  - dead: {queue: q, group: h}
    expect: []
  - forget: {letter: a}
    expect: "1"
  - forget: {letter: a}
    expect: "0"
  - bury: {queue: q, group: h}
    expect: "0"
  - bury: {queue: q}
    expect: "1"
  - note: the log is as it was
    pop: {queue: q, group: new, batch: 9}
    expect: [a, b]
