overlay: 1.0.0
info:
  title: Payloads stay as they are, byte for byte
  version: 1.0.0
actions:
  - target: $.components.schemas[*].properties.payload
    update: {x-go-type: json.RawMessage}
  - target: $.components.schemas[*].properties.data
    update: {x-go-type: json.RawMessage}
  - target: $.components.schemas['Job','ListedJob','OutputRequest','AckOutputItem','Child'].properties.output
    update: {x-go-type: json.RawMessage, x-go-type-skip-optional-pointer: true}
  - target: $.components.schemas['Job','ListedJob','ProgressRequest'].properties.progress
    update: {x-go-type: json.RawMessage, x-go-type-skip-optional-pointer: true}
  - target: $.components.schemas['PushResult','TimerResult','TransactionResult'].properties.reference
    update: {x-go-type-skip-optional-pointer: true}
  - target: $.components.schemas.TimerOperation.properties.payload # base64
    update: {x-go-type: string}
  - target: $.components.schemas.TimerLookup.properties.payload # base64
    update: {x-go-type: string}
  - target: $.components.schemas['KVOperation','KVPutRequest','KVResponse','KVResult','KVEntry','StreamStateOp','StreamStateRow','JournalEntry','SignalRequest','SendRequest','MailboxValue','RecordResultRequest','EmittedItem'].properties.value
    update: {x-go-type: json.RawMessage, x-go-type-skip-optional-pointer: true}
  - target: $.components.schemas.JournalEntry.properties.outputs
    update: {x-go-type: '[]json.RawMessage', x-go-type-skip-optional-pointer: true}
  - target: $.components.schemas.JournalEntry.properties.returned
    update: {x-go-type-skip-optional-pointer: true}
  - target: $.components.schemas.EmittedBatch.properties.values
    update: {x-go-type: '[]json.RawMessage'}
  # A first query parameter would add an argument to these released methods. A request editor can set it.
  - target: $.paths['/api/v1/messages/{partitionId}/{transactionId}/retry'].post.parameters[?(@.name == 'onlyGroup' || @.name == 'allGroups')]
    remove: true
  - target: $.paths['/api/v1/resources/queues/{queue}','/api/v1/status/queues/{queue}','/api/v1/consumer-groups/{group}'].get.parameters[?(@.name == 'maxPartitions')]
    remove: true
  # The generator would rename the released constants of another enum that shares a value with these.
  - target: $.components.schemas.ScheduleRequest.properties.catchUp
    update: {x-enum-varnames: [CatchUpLatest, CatchUpAll, CatchUpNone]}
  - target: $.components.schemas.PeriodicSchedule.properties.catchUp
    update: {x-enum-varnames: [ScheduleCatchUpLatest, ScheduleCatchUpAll, ScheduleCatchUpNone]}
  - target: $.components.schemas.PeriodicSchedule.properties.status
    update: {x-enum-varnames: [ScheduleCreated, ScheduleUpdated, ScheduleUnchanged]}
  - target: $.components.schemas.Job.properties.state
    update:
      x-enum-varnames: [JobScheduled, JobPending, JobRunning, JobRetrying, JobCanceling, JobCanceled, JobCompleted, JobDeadLetter, JobUnknown]
  - target: $.components.schemas['ListedJob','FoundJob'].properties.state.enum
    remove: true
  - target: $.components.schemas['ListedJob','FoundJob'].properties.state
    update: {x-go-type: JobState}
  - target: $.components.schemas.RedriveResult.properties.result
    update: {x-enum-varnames: [RedriveMoved, RedriveDuplicate, RedriveFailed, RedriveBusy, RedriveGone]}
