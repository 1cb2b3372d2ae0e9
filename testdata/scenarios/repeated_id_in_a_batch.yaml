steps:
  - configure: {queue: q, options: '{"dedupWindowSeconds":0}'}
  - push: {queue: q, items: [{id: a}]}
  - push: {queue: q, items: [{id: b}, {id: a}]}
    expect: [queued, queued]
  - push: {queue: q, items: [{id: c}]}
  - pop: {queue: q, group: g, batch: 4}
    expect: [{_: a, lease: $l}, b, a, c]
  - note: the second ack of an id matches its second occurrence in the batch
    ack: {group: g, lease: $l, acks: [{id: a}, {id: a}]}
    expect: [ok, ok]
  - depth: {queue: q, group: g}
    expect: {pending: 1}
