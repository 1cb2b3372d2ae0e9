steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - pop: {queue: q, group: g, autoAck: true}
    expect: [{_: a, lease: "", attempt: 1}]
  - pop: {queue: q, group: g, autoAck: true}
    expect: [b]
  - depth: {queue: q, group: g}
    expect: {pending: 0, processing: 0}
  - ack: {group: g, acks: [{id: a}]}
    expect: [noop]
