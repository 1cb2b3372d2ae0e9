steps:
  - push:
      queue: q
      items:
        - {id: big, payload: '12345678901234567890123456789'}
        - {id: exponent, payload: '1e131000'}
        - {id: nul, payload: '"\u0000"'}
        - {id: order, payload: '{"b": 1,  "a":1.0, "b":2 , "z":[ ]}'}
        - {id: "null", payload: 'null'}
        - {id: "false", payload: 'false'}
        - {id: zero, payload: '-0'}
        - {id: surrogate, payload: '"\ud83d\ude00"'}
        - {id: slash, payload: '"\/ < > & \u2028"'}
        - {id: text, payload: '"\u00e9 é 日本"'}
        - {id: empty, payload: '""'}
    expect: [queued, queued, queued, queued, queued, queued, queued, queued, queued, queued, queued]
  - note: every payload comes back as the bytes that were sent
    pop: {queue: q, group: g, batch: 99, autoAck: true}
    expect:
      - {_: big, data: '12345678901234567890123456789'}
      - {_: exponent, data: '1e131000'}
      - {_: nul, data: '"\u0000"'}
      - {_: order, data: '{"b": 1,  "a":1.0, "b":2 , "z":[ ]}'}
      - {_: "null", data: 'null'}
      - {_: "false", data: 'false'}
      - {_: zero, data: '-0'}
      - {_: surrogate, data: '"\ud83d\ude00"'}
      - {_: slash, data: '"\/ < > & \u2028"'}
      - {_: text, data: '"\u00e9 é 日本"'}
      - {_: empty, data: '""'}
