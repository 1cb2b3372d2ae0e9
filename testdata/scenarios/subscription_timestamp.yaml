steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - push: {queue: q, items: [{id: c}, {id: d}]}
  - pop: {queue: q, group: reader, batch: 9, autoAck: true}
    expect: [{_: a, createdAt: $first}, b, {_: c, createdAt: $second}, d]
  - note: the first segment timestamped at or after the time
    pop: {queue: q, group: exact, from: $second, batch: 9}
    expect: [c, d]
  - pop: {queue: q, group: old, from: "2001-01-01T00:00:00Z", batch: 9}
    expect: [a, b, c, d]
  - note: a future time means the end
    pop: {queue: q, group: future, from: "2999-01-01T00:00:00Z", batch: 9}
    expect: []
