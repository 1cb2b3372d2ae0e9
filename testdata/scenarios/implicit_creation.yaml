steps:
  - note: a push creates the queue with column defaults and labels from the dotted name, and the partition
    push: {queue: shop.orders.eu, items: [{id: a}, {id: b, partition: west}]}
    expect: [queued, queued]
  - detail: {queue: shop.orders.eu}
    expect:
      name: shop.orders.eu
      namespace: shop
      task: orders
      options: {leaseTime: 60, retryLimit: 3, dedupWindowSeconds: 3600, deadLetterQueue: true, namespace: shop, task: orders}
      partitions: [{name: Default, stats: {total: 1}}, {name: west, stats: {total: 1}}]
  - note: without a dot there is no task
    push: {queue: plain, items: [{}]}
  - detail: {queue: plain}
    expect: {namespace: plain, task: ""}
  - note: a pop of a queue that does not exist creates it, too
    pop: {queue: typo.x}
    expect: []
  - detail: {queue: typo.x}
    expect: {namespace: typo, task: x, partitions: []}
  - note: a pinned pop creates nothing
    pop: {queue: nowhere, partition: Default}
    expect: []
  - detail: {queue: nowhere}
    expect: {code: QN404, error: Queue not found}
