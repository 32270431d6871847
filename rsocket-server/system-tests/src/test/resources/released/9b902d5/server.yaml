# Every key of this version, each with a value that it takes.
id: 2
ensemble:
  1: 127.0.0.1:7501:7401
  2: 127.0.0.1:7502:7402
  3: 127.0.0.1:7503:7403
client: 127.0.0.1:7409
webSocketPort: 7480
data: somewhere
consensus: multi-paxos
acceptLoss: true
found: [1, 2]
shutdownTimeout: 3s
timing:
  tickTime: 20ms
  pingTicks: 5
  syncTicks: 31
  initTicks: 61
  diskStallTicks: 62
mailbox:
  liveInputsMax: 10001
  clientInputsMax: 10002
  drainInputsMax: 4097
  laneQuota: 257
replica:
  thread: own
  pendingWritesMax: 20001
  waitingReadsMax: 10003
  readWait: 6s
  subscriptionsMax: 200001
  changeLogMemory: 9MiB
  sliceMax: 1001
  bookmarkInterval: 2s
  subscriberStallTime: 11m
  replyBytesMax: 2MiB
  treeBytesMax: 1GiB
limits:
  requestBytesMax: 1MiB
journal:
  idleAfter: 101ms
  spaceCheckInterval: 2s
  freeBytesMin: 257MiB
store:
  commitBytes: 9MiB
  commitInterval: 2s
  changesMax: 200001
history:
  entriesKept: 100001
