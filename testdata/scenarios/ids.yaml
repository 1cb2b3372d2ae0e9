steps:
  - note: the message id serves as the transaction id when none is given
    push: {queue: q, items: [{}, {}]}
    expect: [{_: queued, id: $x, transactionId: $x}, {_: queued, id: $y, transactionId: $y}]
  - pop: {queue: q, group: g, batch: 9}
    expect: [{id: $x, transactionId: $x, lease: $l, partitionId: $p}, {id: $y, transactionId: $y, partitionId: $p}]
  - ack: {group: g, lease: $l, acks: [{id: $x}, {id: $y}]}
    expect: [ok released, ok released]
