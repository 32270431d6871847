# The number of peers. To change it later, follow "Scale" in the manual's kubernetes.md.
replicas: 3

# Replaces the release's name in the names of all resources. In a subchart, use "{{ .Release.Name }}-fluxkeeper".
# It cannot be changed after installation.
fullnameOverride: ""

# Built from the archive's Containerfile. The tag defaults to the chart's version.
image:
  repository: fluxkeeper
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# An existing Secret whose key "secret" holds the output of `fluxkeeper secret`. It encrypts and closes every port.
secretName: ""
# The ports that stay open to anyone who can reach them: clients, zookeeper, admin, peers, or all.
insecure: []
# Further names for the peers' certificates, such as a load balancer's. Those of the Services and pods are included.
names: []

# A peer's memory request and limit: half for the heap, a quarter for network buffers, and a quarter for the JVM itself.
# At least 1024.
memoryMiB: 2048
# The CPU request, and an optional limit. A throttled peer answers late, and can lose its leadership.
cpu: 500m
cpuLimit: ""
jvmOptions: ""

# Each peer's volume. Kubernetes does not allow changing these values after installation.
storage:
  size: 10Gi
  className: ""

# More keys of the peer's configuration file, nested, such as {access: {super: ["user:anna"]}}.
# Quote passwords: Helm reads 0123 as the number 83, and yes as true.
config: {}
# Keep this a minute longer than config.shutdownTimeout: a stopping peer first moves its clients and its leadership.
terminationGracePeriodSeconds: 90

# Port 2181, for ZooKeeper clients. It needs TLS and a login, unless it is listed in insecure.
zookeeper:
  enabled: true

# Your own certificates. Without secretName, also set config.access.required or config.tls.clientCertificates.
tls:
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it.
  secretName: ""
  # "both" also accepts plaintext, for enabling TLS without downtime.
  clients: required
  peers: required

# Only peers reach the peer port. These lists, in the format of a NetworkPolicy's "from", say who else reaches the
# client ports and the admin port. The default is the release's namespace, and an empty list allows none.
networkPolicy:
  enabled: true
  clients:
    - podSelector: {}
  admin:
    - podSelector: {}

# DoNotSchedule enforces an even spread, and ScheduleAnyway prefers it. Enforcing needs the label on every node.
spread:
  topology.kubernetes.io/zone: ScheduleAnyway
  kubernetes.io/hostname: DoNotSchedule

backup:
  # An existing PersistentVolumeClaim for the backup files. With secretName, setting it schedules backups.
  claimName: ""
  # Without secretName: a Secret whose key "token" holds a token of the user "backup". Setting it schedules backups, and
  # makes that user an operator.
  tokenSecretName: ""
  # A Secret with tls.crt and tls.key, if config.tls.clientCertificates is "required".
  certificateSecretName: ""
  schedule: "17 2 * * *"
  keep: 14

# The name of a file in backup.claimName. While it is set, no peer runs, and a Job restores that file for peer 1.
restore: ""
# Whether no client of the old ensemble runs. Otherwise the restored peers first wait for the longest session timeout.
restoreClientsStopped: false

# For the Prometheus Operator. Other setups use the pods' prometheus.io annotations.
podMonitor:
  enabled: false
  labels: {}

clusterDomain: cluster.local
# How long DNS may return a pod's previous address. A new pod is not ready before then, so that all peers can reach it
# by the time the next pod stops.
dnsCacheSeconds: 30

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  # Otherwise each mount would make the operator token and the backups readable by the group.
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
podAnnotations: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []

# For files that config names, such as access.jaas.
extraVolumes: []
extraVolumeMounts: []

# A container's "env" and "envFrom", for the peers and the restore. FLUXKEEPER_CFG_ variables override config, so
# FLUXKEEPER_CFG_TLS_KEY_PASSWORD can come from a Secret. They must not set the keys that the chart manages.
extraEnv: []
extraEnvFrom: []
# More containers in each peer's pod. They can mount the volume "data" and extraVolumes. A pod is ready only if they are.
sidecars: []

# Override the probes' initialDelaySeconds, periodSeconds, timeoutSeconds, failureThreshold and successThreshold.
livenessProbe: {}
# Its initialDelaySeconds is at least dnsCacheSeconds.
readinessProbe: {}
# Any setting adds a startup probe of /livez.
startupProbe: {}
