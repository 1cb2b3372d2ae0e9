steps:
  - push: {queue: q, items: [{id: a}, {id: b}]}
  - note: new skips the backlog
    pop: {queue: q, group: late, subscription: new, batch: 9}
    expect: []
  - note: all takes it
    pop: {queue: q, group: early, subscription: all, batch: 9, autoAck: true}
    expect: [a, b]
  - note: the spellings of new
    pop: {queue: q, group: late2, subscription: "New_Only ", batch: 9}
    expect: []
  - pop: {queue: q, group: late3, from: now, batch: 9}
    expect: []
  - note: later messages are delivered, also from new partitions; later subscription arguments are ignored
    push: {queue: q, items: [{id: c}, {id: d, partition: P}]}
  - pop: {queue: q, group: late, subscription: all, partition: Default, batch: 9, autoAck: true}
    expect: [c]
  - pop: {queue: q, group: late, subscription: new, partition: P, batch: 9, autoAck: true}
    expect: [d]
  - note: a pinned pop without a subscription uses its own arguments and creates no subscription
    pop: {queue: q, group: pin, subscription: new, partition: Default, batch: 9}
    expect: []
  - pop: {queue: q, group: pin, subscription: all, partition: P, batch: 9, autoAck: true}
    expect: [d]
  - note: an unparsable time is rejected and creates no subscription
    pop: {queue: q, group: garbled, from: yesteryear, batch: 9}
    expect: {code: QN400, error: "subscriptionFrom is not a valid time*"}
  - pop: {queue: q, group: garbled, from: yesteryear, partition: P, batch: 9}
    expect: {code: QN400, error: "subscriptionFrom is not a valid time*"}
  - pop: {queue: q, group: garbled, subscription: all, partition: P, batch: 9}
    expect: [d]
