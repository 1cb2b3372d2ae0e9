steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - note: queue mode never skips a backlog, whatever is asked for
    pop: {queue: q, subscription: new, from: now, autoAck: true}
    expect: [a]
  - pop: {queue: q, partition: Default, subscription: new, from: now, autoAck: true}
    expect: [b]
