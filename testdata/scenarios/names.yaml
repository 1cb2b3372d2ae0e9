each: ['Q"; drop table x; --', 'a%sb', a_b, aXb, ../x, a/b, a.b.c, Upper, upper, "\u00e9", "e\u0301", "a b", "100%", "$1", "#", "?", "\u65e5\u672c"]
steps:
  - configure: {queue: $each, options: '{"leaseTime":600}'}
    expect: {queue: $each}
  - push: {queue: $each, items: [{id: $each, partition: $each}]}
    expect: [queued]
  - note: every name is a queue of its own
    depth: {queue: $each}
    expect: {queue: $each, pending: 1, partitions: [{partition: $each}]}
  - pop: {queue: $each, group: $each, partition: $each}
    expect: [{_: $each, partition: $each}]
  - pop: {queue: $each, batch: 9, autoAck: true}
    expect: [{_: $each, partition: $each}]
  - depth: {queue: $each, group: $each}
    expect: {group: $each, pending: 1, processing: 1}
  - detail: {queue: $each}
    expect: {name: $each, partitions: [{name: $each}]}
  - delete: {queue: $each}
    expect: {queue: $each, deleted: true}
  - list: {}
