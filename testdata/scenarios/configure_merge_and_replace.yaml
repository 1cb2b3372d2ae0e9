steps:
  - note: a queue is created from defaults
    configure: {queue: q, options: '{"retryLimit":9,"namespace":"n","ttl":5}'}
    expect: {configured: true, partitionId: null, queue: q, namespace: n, task: "", storage: segments,
             options: {leaseTime: 300, retryLimit: 9, ttl: 5, dedupWindowSeconds: 3600, retentionSinkHoldMaxSeconds: 604800}}
  - note: omitted options are kept and null resets to the default
    configure: {queue: q, options: '{"ttl":null,"priority":3}'}
    expect: {namespace: n, options: {retryLimit: 9, ttl: 3600, priority: 3}}
  - configure: {queue: q}
    expect: {namespace: n, options: {retryLimit: 9, ttl: 3600, priority: 3}}
  - configure: {queue: q, options: '{"leaseTime":1}', mode: merge}
    expect: {options: {retryLimit: 9, priority: 3, leaseTime: 1}}
  - note: replace starts from the defaults; an option named replace is ignored
    configure: {queue: q, options: '{"task":"t","replace":false}', mode: replace}
    expect: {namespace: "", task: t, options: {retryLimit: 3, priority: 0, leaseTime: 300}}
  - detail: {queue: q}
    expect: {options: {task: t, namespace: "", retryLimit: 3}, partitions: []}
  - note: two options are clamped
    configure: {queue: q, options: '{"minPopWaitTime":70000,"dedupWindowSeconds":-1}'}
    expect: {options: {minPopWaitTime: 60000, dedupWindowSeconds: 0}}
  - configure: {queue: q, options: '{"minPopWaitTime":-1}'}
    expect: {options: {minPopWaitTime: 0}}
  - note: a configured queue is not touched by a push
    push: {queue: q, items: [{}]}
  - detail: {queue: q}
    expect: {options: {leaseTime: 300, task: t}}
