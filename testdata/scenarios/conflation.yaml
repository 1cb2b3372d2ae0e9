steps:
  - push: {queue: q, items: [{id: a1, partition: A}, {id: a2, partition: A}, {id: a3, partition: A}]}
  - note: the first pop of the group decides; it gets the last message only
    pop: {queue: q, group: g, batch: 10, conflation: true}
    expect: [{_: a3, attempt: 1, lease: $l}]
  - depth: {queue: q, group: g}
    expect: {pending: 3, processing: 3, conflation: true, effectivePending: 1, effectiveReady: 0}
  - note: what is pushed meanwhile waits for the next claim
    push: {queue: q, items: [{id: a4, partition: A}]}
  - note: only what was delivered can be acked
    ack: {group: g, lease: $l, acks: [{id: a1}]}
    expect: ["unresolvable: *"]
  - ack: {group: g, lease: $l, acks: [{id: a3}]}
    expect: [{_: ok released, conflated: 2}]
  - note: after a failure the newest message is delivered
    pop: {queue: q, group: g, batch: 10, conflation: true}
    expect: [{_: a4, lease: $l2}]
  - ack: {group: g, lease: $l2, acks: [{id: a4, status: failed}]}
    expect: [ok released]
  - push: {queue: q, items: [{id: a5, partition: A}, {id: b1, partition: B}]}
  - note: the partition limit defaults to the batch size, and the policy to the stored one
    loose: true
    pop: {queue: q, group: g, batch: 10}
    expect: [{lease: $l3}, {lease: $l3}]
  - loose: true
    ack: {group: g, lease: $l3, acks: [{id: a5}, {id: b1}]}
    expect: [{_: ok released, conflated: 1}, {_: ok released, conflated: 0}]
  - note: a dead letter is the message of the last attempt, and all before it is done
    push: {queue: q, items: [{id: a6, partition: A}, {id: a7, partition: A}]}
  - pop: {queue: q, group: g, batch: 10, conflation: true}
    expect: [{_: a7, lease: $l4}]
  - ack: {group: g, lease: $l4, acks: [{id: a7, status: dlq, error: why}]}
    expect: [dlq released]
  - dead: {}
    expect: [{_: a7, error: why}]
  - pop: {queue: q, group: g, batch: 10, conflation: true}
    expect: []
  - note: other groups get everything
    pop: {queue: q, group: h, batch: 10, partition: A}
    expect: [a1, a2, a3, a4, a5, a6, a7]
  - note: conflation is rejected without a group or with autoAck
    pop: {queue: q, batch: 10, conflation: true}
    expect: {code: QN400}
    loose: true
  - pop: {queue: q, group: g, batch: 10, conflation: true, autoAck: true}
    expect: {code: QN400}
    loose: true
