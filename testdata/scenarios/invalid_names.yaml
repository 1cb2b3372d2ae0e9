each: ["\u0001", "a\tb", "a\nb", "\u007f"]
steps:
  - push: {queue: $each, items: [{}]}
    expect: {code: QN400}
  - configure: {queue: $each}
    expect: {code: QN400}
  - push: {queue: q, items: [{partition: $each}]}
    expect: {code: QN400}
  - note: the field has another name in SQL
    loose: true
    push: {queue: q, items: [{id: $each}]}
    expect: {code: QN400}
  - list: {}
    expect: {queues: []}
