steps:
  - push: {queue: q, items: [{id: a, payload: '{"x": 1.50}'}, {id: b}, {id: c}, {id: d}]}
  - browse: {queue: q}
    expect: [{_: d, status: pending}, c, b, {_: a, data: '{"x": 1.50}'}]
  - note: the status is that of the consumers without a group
    pop: {queue: q, batch: 1, autoAck: true}
    expect: [a]
  - pop: {queue: q, batch: 2}
    expect: [b, c]
  - browse: {queue: q}
    expect: [{_: d, status: pending}, {_: c, status: processing}, {_: b, status: processing}, {_: a, status: completed}]
  - browse: {queue: q, mode: processing}
    expect: [c, b]
  - pop: {queue: q, group: g, batch: 1}
    expect: [{_: a, lease: $l}]
  - ack: {group: g, lease: $l, acks: [{id: a, status: dlq, error: boom}]}
  - note: but a dead letter of any group comes first
    browse: {queue: q, mode: dead_letter}
    expect: [a]
  - browse: {queue: q, mode: completed}
    expect: []
  - look: {letter: a}
    expect: {_: a, status: dead_letter, error: boom, data: '{"x": 1.50}'}
  - look: {letter: d}
    expect: {_: d, status: pending, error: null, retries: 0}
  - look: {letter: x}
    expect: {code: QN404}
  - browse: {queue: q, mode: pendng}
    expect: {code: QN400}
  - note: a deleted message is still shown from its dead letter
    sql: "SELECT queen._move_log_start(id, 1000) FROM queen.log_partitions"
  - browse: {queue: q}
    expect: []
  - look: {letter: a}
    expect: {_: a, status: dead_letter, error: boom, data: '{"x": 1.50}'}
  - look: {letter: d}
    expect: {code: QN404}
