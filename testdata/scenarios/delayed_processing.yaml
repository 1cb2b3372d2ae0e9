steps:
  - push: {queue: q, items: [{id: a}]}
  - note: the delay applies to messages already stored
    configure: {queue: q, options: '{"delayedProcessing":3600}'}
  - pop: {queue: q, group: g}
    expect: []
  - pop: {queue: q, group: g, partition: Default, autoAck: true}
    expect: []
  - depth: {queue: q, group: g}
    expect: {pending: 1, processing: 0, ready: 1}
  - note: an extreme delay is accepted and hides the messages
    configure: {queue: q, options: '{"delayedProcessing":2147483647}'}
  - pop: {queue: q, group: g}
    expect: []
  - configure: {queue: q, options: '{"delayedProcessing":-5}'}
  - pop: {queue: q, group: g}
    expect: [a]
