steps:
  - note: ids are compared byte for byte
    push: {queue: q, items: [{id: Id}, {id: id}, {id: "\u00e9"}, {id: "e\u0301"}, {id: "id "}, {id: ""}]}
    expect: [queued, queued, queued, queued, queued, queued]
  - push: {queue: q, items: [{id: id}, {id: "e\u0301"}, {id: ""}, {id: ID}]}
    expect: [duplicate, duplicate, duplicate, queued]
