steps:
  - push: {queue: q, items: [{id: a, partition: p}, {id: b, partition: p}]}
  - pop: {queue: q, group: g, batch: 1}
    expect: [{_: a, lease: $l}]
  - ack: {group: g, lease: $l, acks: [{id: a, status: dlq}]}
  - pop: {queue: q, group: g, batch: 1}
    expect: [{_: b, lease: $m}]
  - ack: {group: g, lease: $m, acks: [{id: b, status: dlq}]}
  - dead: {queue: q}
    expect: [{_: a, id: $a}, {_: b, id: $b}]
  - note: both are made when they are missing
    replay: {letter: $a, queue: repair, partition: side}
    expect: {_: moved, queue: repair, partition: side, offset: 0}
  - pop: {queue: repair, group: g}
    expect: [{partition: side}]
  - replay: {letter: $b, queue: "bad\nname"}
    expect: {code: QN400}
  - delete: {queue: q}
    expect: {deleted: true}
  - note: dead letters are deleted with their queue, which is not recreated
    replay: {letter: $b}
    expect: gone
  - detail: {queue: q}
    expect: {code: QN404}
