steps:
  - configure: {queue: q, options: '{"dedupWindowSeconds":0}'}
  - note: the first of a call wins, whatever the window
    push: {queue: q, items: [{id: a, payload: "1"}, {id: a, payload: "2"}, {id: b}, {id: a, partition: P}]}
    expect: [{_: queued, id: $a}, {_: duplicate, id: $a}, queued, queued]
  - note: if the first duplicates a stored message, the others also return the stored id
    configure: {queue: q, options: '{"dedupWindowSeconds":3600}'}
  - push: {queue: q, items: [{id: a}, {id: a}]}
    expect: [{_: duplicate, id: $a}, {_: duplicate, id: $a}]
  - note: messages without an id are never duplicates
    push: {queue: q, items: [{payload: "1"}, {payload: "1"}]}
    expect: [{_: queued, transactionId: $m}, queued]
  - note: a generated id is deduplicated like any other
    push: {queue: q, items: [{id: $m}]}
    expect: [{_: duplicate, id: $m}]
