steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - pop: {queue: q, group: one, batch: 9, autoAck: true}
    expect: [a, b]
  - pop: {queue: q, group: one, batch: 9}
    expect: []
  - pop: {queue: q, group: two, batch: 1}
    expect: [a]
  - note: the reserved name is the group of consumers without a group
    pop: {queue: q, batch: 9, autoAck: true}
    expect: [a, b]
  - pop: {queue: q, group: __QUEUE_MODE__, batch: 9}
    expect: []
  - depth: {queue: q, group: two}
    expect: {group: two, pending: 2, processing: 1, ready: 1}
