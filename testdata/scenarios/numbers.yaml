steps:
  - push: {queue: q, items: [{id: a1, partition: A}, {id: a2, partition: A}, {id: a3, partition: A}, {id: b1, partition: B}]}
  - list: {}
    expect: {queues: [{name: q, partitions: 2, segments: {segments: 2, messages: 4}, messages: {total: 4, pending: 4, processing: 0}}]}
  - pop: {queue: q, group: g, partition: A, batch: 2}
    expect: [{_: a1, lease: $l}, a2]
  - depth: {queue: q, group: g}
    expect: {queue: q, group: g, pending: 4, processing: 2, ready: 2, partitionsPending: 2, partitionsReady: 2, conflation: false,
             effectivePending: 4, effectiveReady: 2,
             partitions: [{partition: A, pending: 3, processing: 2, ready: 1}, {partition: B, pending: 1, processing: 0, ready: 1}]}
  - detail: {queue: q}
    expect:
      totals: {total: 4, pending: 4, processing: 2, completed: 0, failed: null, deadLetter: 0}
      segments: {segments: 2, messages: 4}
      partitions:
        - {name: A, stats: {total: 3, pending: 3, processing: 2, completed: 0, failed: null, deadLetter: 0}}
        - {name: B, stats: {total: 1, pending: 1, processing: 0}}
  - ack: {group: g, lease: $l, acks: [{id: a1}]}
    expect: [ok]
  - detail: {queue: q}
    expect: {totals: {total: 4, pending: 3, processing: 1, completed: 1}}
  - note: a named group sets the slowest cursor; queue mode counts only where there is none
    pop: {queue: q, partition: A, batch: 3, autoAck: true}
    expect: [a1, a2, a3]
  - depth: {queue: q}
    expect: {group: null, pending: 3, processing: 1}
  - pop: {queue: q, partition: B, batch: 3, autoAck: true}
    expect: [b1]
  - depth: {queue: q}
    expect: {pending: 2, processing: 1, partitions: [{partition: A, pending: 2}, {partition: B, pending: 0}]}
  - note: everything is pending for an unknown group
    depth: {queue: q, group: stranger}
    expect: {pending: 4, processing: 0}
  - depth: {queue: nowhere}
    expect: {code: QN404, error: Queue not found}
  - detail: {queue: nowhere}
    expect: {code: QN404, error: Queue not found}
