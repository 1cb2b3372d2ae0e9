steps:
  - note: the empty name is a legal queue, and a legal partition, taken literally
    configure: {queue: "", options: '{"leaseTime":5}'}
    expect: {configured: true, queue: ""}
  - push: {queue: "", items: [{id: a, partition: ""}, {id: b}]}
    expect: [queued, queued]
  - push: {queue: q, items: [{id: a, partition: ""}, {id: a, partition: Default}]}
    expect: [queued, queued]
  - depth: {queue: q}
    expect: {pending: 2, partitions: [{partition: ""}, {partition: Default}]}
  - pop: {queue: q, group: g, partition: Default, autoAck: true}
    expect: [{_: a, partition: Default}]
  - pop: {queue: q, group: g, autoAck: true}
    expect: [{_: a, partition: ""}]
  - list: {}
    expect: {queues: [{name: q, partitions: 2}, {name: "", partitions: 2}]}
