steps:
  - push: {queue: q, items: [{id: a, payload: '"first"'}, {id: b}]}
    expect: [{_: queued, id: $a, transactionId: a}, queued]
  - note: a duplicate returns the original id and is not stored; the other items are
    push: {queue: q, items: [{id: c}, {id: a, payload: '"second"'}, {id: d}]}
    expect: [queued, {_: duplicate, id: $a, transactionId: a}, queued]
  - note: the same id in another partition, or in another queue, is another message
    push: {queue: q, items: [{id: a, partition: P}]}
    expect: [queued]
  - push: {queue: r, items: [{id: a}]}
    expect: [queued]
  - pop: {queue: q, partition: Default, batch: 10}
    expect: [{_: a, id: $a, data: '"first"'}, b, c, d]
  - note: with a window of 0 a duplicate is stored
    configure: {queue: q, options: '{"dedupWindowSeconds":0}'}
    expect: {options: {dedupWindowSeconds: 0}}
  - push: {queue: q, items: [{id: a}]}
    expect: [queued]
  - note: the window is wide again, and the result is the smallest offset
    configure: {queue: q, options: '{"dedupWindowSeconds":3600}'}
  - push: {queue: q, items: [{id: a}]}
    expect: [{_: duplicate, id: $a}]
