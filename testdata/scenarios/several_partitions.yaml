steps:
  - push: {queue: q, items: [{id: a1, partition: A}, {id: a2, partition: A}, {id: b1, partition: B}, {id: c1, partition: C}]}
  - note: one lease covers every partition of the call, in any order; batch is shared by all
    loose: true
    pop: {queue: q, group: g, batch: 9, partitions: 0}
    expect: [{lease: $l, attempt: 1}, {lease: $l}, {lease: $l}, {lease: $l}]
  - query: SELECT string_agg(concat(p.name, batch_end), ' ' ORDER BY p.name) FROM queen.log_consumers c JOIN queen.log_partitions p ON p.id = c.partition_id
    expect: A1 B0 C0
  - note: it is extended as one
    extend: {lease: $l, seconds: 600}
    expect: {renewed: 3}
  - note: a budget of three is spent on some of them
    loose: true
    pop: {queue: q, group: i, batch: 3, partitions: 0}
    expect: ["*", "*", "*"]
  - note: no more partitions than asked for
    loose: true
    pop: {queue: q, group: h, batch: 9, partitions: 2, autoAck: true}
  - query: SELECT count(*)::text FROM queen.log_consumers WHERE consumer_group = 'h' AND committed >= 0
    expect: "2"
  - note: one is the default
    loose: true
    pop: {queue: q, group: h, batch: 9, autoAck: true}
  - pop: {queue: q, group: h, batch: 9, autoAck: true}
    expect: []
