steps:
  - discover: {group: g}
    expect: {code: QN400, error: namespace or task is required}
  - discover: {namespace: shop, group: g}
    expect: []
  - configure: {queue: one, options: '{"namespace":"shop","task":"mail"}'}
  - configure: {queue: two, options: '{"namespace":"shop","task":"print"}'}
  - configure: {queue: three, options: '{"namespace":"lab","task":"mail"}'}
  - push: {queue: one, items: [{id: a}]}
  - push: {queue: two, items: [{id: b}]}
  - push: {queue: three, items: [{id: c}]}
  - note: both labels must match
    discover: {namespace: lab, task: print, group: g, batch: 10, partitions: 0}
    expect: []
  - discover: {task: print, group: g, batch: 10, partitions: 0}
    expect: [{_: b, lease: $l}]
  - note: what is leased is skipped
    discover: {namespace: shop, group: g, batch: 10, partitions: 0}
    expect: [a]
  - discover: {task: mail, group: g, batch: 10, partitions: 0}
    expect: [c]
  - ack: {group: g, lease: $l, acks: [{id: b}]}
    expect: [ok released]
  - note: the group is registered on every queue that it looked at
    groups: {}
    expect: [{queueName: one}, {queueName: three}, {queueName: two, totalLag: 0, state: Stable}]
  - note: names derived from the queue's own name are labels, too
    push: {queue: eu.orders.x, items: [{id: d}]}
  - discover: {namespace: eu, task: orders, batch: 1}
    expect: [d]
