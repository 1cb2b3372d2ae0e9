steps:
  - list: {}
    expect: {queues: []}
  - push: {queue: one.x, items: [{}]}
  - configure: {queue: two}
  - note: newest first
    list: {}
    expect: {queues: [{name: two, partitions: 0, retainedBytes: 0, messages: {total: 0}}, {name: one.x, namespace: one, task: x, partitions: 1}]}
