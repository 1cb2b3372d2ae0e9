steps:
  - push: {queue: q, items: [{id: a1, partition: A}, {id: b1, partition: B}, {id: a2, partition: A}, {id: a3, partition: A}, {id: b2, partition: B}]}
  - push: {queue: q, items: [{id: a4, partition: A}]}
  - note: a batch may end inside a segment
    pop: {queue: q, partition: A, batch: 2, autoAck: true}
    expect: [a1, a2]
  - pop: {queue: q, partition: A, batch: 9, autoAck: true}
    expect: [a3, a4]
  - pop: {queue: q, partition: B, batch: 9, autoAck: true}
    expect: [b1, b2]
  - pop: {queue: q, partition: A, batch: 9, autoAck: true}
    expect: []
