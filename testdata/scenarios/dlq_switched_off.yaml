steps:
  - note: one flag alone does not switch it off
    configure: {queue: q, options: '{"retryLimit":0,"deadLetterQueue":false}'}
  - push: {queue: q, items: [{id: a}, {id: b}, {id: c}]}
  - pop: {queue: q, group: g}
    expect: [{_: a, lease: $l1}]
  - ack: {group: g, lease: $l1, acks: [{id: a, status: failed}]}
    expect: [dlq released]
  - configure: {queue: q, options: '{"dlqAfterMaxRetries":false}'}
  - pop: {queue: q, group: g}
    expect: [{_: b, lease: $l2}]
  - note: with both off the message is dropped
    ack: {group: g, lease: $l2, acks: [{id: b, status: failed}]}
    expect: [{_: ok released, dlq: false}]
  - dead: {}
    expect: [a]
  - pop: {queue: q, group: g}
    expect: [c]
