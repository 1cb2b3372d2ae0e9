steps:
  - push: {queue: q, items: [{id: a}, {id: b, partition: P}]}
  - pop: {queue: q, group: g, partition: P}
    expect: [{_: b, lease: $l}]
  - ack: {group: g, lease: $l, acks: [{id: b, status: dlq}]}
    expect: [dlq released]
  - delete: {queue: q}
    expect: {deleted: true, existed: true, queue: q}
  - delete: {queue: q}
    expect: {deleted: false, existed: false, queue: q, message: "Queue not found, nothing was deleted"}
  - dead: {}
    expect: []
  - detail: {queue: q}
    expect: {code: QN404}
  - ack: {group: g, lease: $l, acks: [{id: b}]}
    expect: [consumer not found]
  - note: the name is free, nothing of the old queue is remembered
    push: {queue: q, items: [{id: a}]}
    expect: [queued]
  - pop: {queue: q, group: g, subscription: all, batch: 9}
    expect: [a]
