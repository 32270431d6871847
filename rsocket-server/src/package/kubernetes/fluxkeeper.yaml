# A minimal three-peer ensemble; for production, use the Helm chart. Set your image, then run:
#   fluxkeeper secret | kubectl create secret generic fluxkeeper --from-file=secret=/dev/stdin
#   kubectl apply -f fluxkeeper.yaml
# Clients in the cluster connect to fluxkeeper:7400, or to the three names below.
apiVersion: v1
kind: ConfigMap
metadata:
  name: fluxkeeper
  labels: {app: fluxkeeper}
data:
  peer.yaml: |
    id: ${PEER}
    ensemble:
      1: fluxkeeper-1.fluxkeeper-peers.${NAMESPACE}.svc.cluster.local:7500:7400
      2: fluxkeeper-2.fluxkeeper-peers.${NAMESPACE}.svc.cluster.local:7500:7400
      3: fluxkeeper-3.fluxkeeper-peers.${NAMESPACE}.svc.cluster.local:7500:7400
    # The pod's DNS name may still point to the previous pod.
    peer: 0.0.0.0:7500
    client: 0.0.0.0:7400
    admin: 0.0.0.0:7600
    data: /data/peer
    log:
      format: json
---
# The service for clients, which includes only ready peers.
apiVersion: v1
kind: Service
metadata:
  name: fluxkeeper
  labels: {app: fluxkeeper}
spec:
  selector: {app: fluxkeeper}
  ports:
    - {name: clients, port: 7400}
---
# The service for peers, which must resolve each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: fluxkeeper-peers
  labels: {app: fluxkeeper}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: fluxkeeper}
  ports:
    - {name: clients, port: 7400}
    - {name: peers, port: 7500}
    - {name: admin, port: 7600}
---
# A node may be drained while the other two peers serve.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: fluxkeeper
  labels: {app: fluxkeeper}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: fluxkeeper}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: fluxkeeper
  labels: {app: fluxkeeper}
spec:
  serviceName: fluxkeeper-peers
  replicas: 3
  ordinals: {start: 1}
  # With ordered startup, the first pod would wait for a quorum forever.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: fluxkeeper}
  template:
    metadata:
      labels: {app: fluxkeeper, ensemble: fluxkeeper}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "7600"
    spec:
      # A minute longer than shutdownTimeout: a stopping peer first moves its clients and its leadership.
      terminationGracePeriodSeconds: 90
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: fluxkeeper}
      containers:
        - name: peer
          image: fluxkeeper
          args: [server, --config, /etc/fluxkeeper/peer.yaml]
          env:
            # The heap takes half of the memory limit, and the JVM itself needs a quarter.
            - {name: FLUXKEEPER_SERVER_OPTS, value: "-XX:MaxDirectMemorySize=512m"}
            - name: PEER
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            - name: NAMESPACE
              valueFrom:
                fieldRef: {fieldPath: metadata.namespace}
            # These are variables, so that a change restarts the pods one by one. For an open ensemble, replace
            # the first with {name: FLUXKEEPER_CFG_INSECURE, value: all}.
            - {name: FLUXKEEPER_CFG_SECRET, value: /secret/secret}
            - name: FLUXKEEPER_CFG_NAMES
              value: fluxkeeper,fluxkeeper.$(NAMESPACE),fluxkeeper.$(NAMESPACE).svc,fluxkeeper.$(NAMESPACE).svc.cluster.local
          ports:
            - {name: clients, containerPort: 7400}
            - {name: peers, containerPort: 7500}
            - {name: admin, containerPort: 7600}
          livenessProbe:
            httpGet: {path: /livez, port: admin}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: admin}
            # The other peers' cached DNS answers must expire before the next pod stops.
            initialDelaySeconds: 30
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: configuration, mountPath: /etc/fluxkeeper}
            - {name: secret, mountPath: /secret}
            - {name: temporary, mountPath: /tmp}
      volumes:
        - name: configuration
          configMap: {name: fluxkeeper}
        # Without the Secret, the peer refuses to start, and its log says why.
        - name: secret
          secret: {secretName: fluxkeeper, defaultMode: 0440, optional: true}
        - name: temporary
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
