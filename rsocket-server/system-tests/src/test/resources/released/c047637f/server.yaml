# Every key of this version, each with a value that it takes.
id: 2
ensemble:
  1: 127.0.0.1:7501:7401
  2: 127.0.0.1:7502:7402
  3: 127.0.0.1:7503:7403
client: 127.0.0.1:7409
peer: 127.0.0.1:7509
admin: 127.0.0.1:7609
webSocketPort: 7480
zookeeper:
  clientPort: 7481
  clientPortAddress: 127.0.0.1
  clientPortTls: both
  secureClientPort: 7482
  secureClientPortAddress: 127.0.0.1
  tlsProtocols: TLSv1.3
  cipherSuites: TLS_AES_128_GCM_SHA256
  advertised: 127.0.0.1:2181
  requestBytesMax: 2MiB
  words: [ruok, srvr]
  strictAccess: false
  metrics: true
access:
  super: user:root,sasl:admin
  plain: true
  required: user,x509
  jaas: jaas.conf
kerberos:
  removeHostFromPrincipal: true
  removeRealmFromPrincipal: true
tls:
  certificate: peer.pem
  key: peer.key
  ca: ca.pem
  keyPassword: secret
  caPassword: secret
  peerCertificate: quorum.p12
  peerCa: quorum-ca.p12
  peerKeyPassword: secret
  peerCaPassword: secret
  clients: both
  peers: required
  clientCertificates: required
log:
  format: text
  slowAfter: 2s
audit: off
webSocketOrigins: [https://app.example, "http://localhost:*"]
data: somewhere
consensus: multi-paxos
acceptLoss: true
readOnlyMode: true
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
  valueCache: 5MiB
  sliceMax: 1001
  bookmarkInterval: 2s
  subscriberStallTime: 11m
  replyBytesMax: 2MiB
  treeBytesMax: 1GiB
limits:
  requestBytesMax: 1MiB
  connectionsMax: 10004
  connectionsPerAddressMax: 1002
  watchBytesMax: 17MiB
journal:
  directory: somewhere-else
  idleAfter: 101ms
  spaceCheckInterval: 2s
  freeBytesMin: 257MiB
store:
  commitBytes: 9MiB
  commitInterval: 2s
  changesMax: 200001
scrub:
  interval: 11m
  bytesPerSecond: 9MiB
history:
  entriesKept: 100001
