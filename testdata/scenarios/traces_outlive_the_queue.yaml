steps:
  - push: {queue: q, items: [{id: a, partition: p}, {id: b, partition: p}]}
  - pop: {queue: q, group: g, batch: 2}
    expect: [a, b]
  - trace: {letter: a, queue: order 1, options: '{"n":1}'}
  - trace: {letter: b, queue: order 1, options: '"two"'}
  - trace: {letter: no such message, queue: order 2, options: '[]'}
  - traces: {queue: order 1}
    expect: [{_: a, queue: q, partition: p, data: {n: 1}}, {_: b, data: two}]
  - delete: {queue: q}
    expect: {deleted: true}
  - traces: {queue: order 1}
    expect: [{_: a, queue: q, partition: p}, b]
  - traces: {queue: order 3}
    expect: []
