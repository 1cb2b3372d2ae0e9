steps:
  - push: {queue: q, items: [{id: a}]}
  - configure: {queue: q, options: '{"windowBuffer":3600}'}
  - note: nothing is delivered while the newest message is young
    pop: {queue: q, group: g}
    expect: []
  - configure: {queue: q, options: '{"windowBuffer":null}'}
    expect: {options: {windowBuffer: 0}}
  - pop: {queue: q, group: g}
    expect: [a]
