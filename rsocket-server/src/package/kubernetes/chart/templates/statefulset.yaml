apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: "{{ include "fluxkeeper.name" . }}"
  labels: {{ include "fluxkeeper.labels" . }}
  # The alias of a subchart, which distinguishes the ensembles of one release.
  annotations: {fluxkeeper.io/chart: {{ quote .Chart.Name }}}
spec:
  serviceName: {{ include "fluxkeeper.name" . }}-peers
  replicas: {{ if .Values.restore }}0{{ else }}{{ .Values.replicas }}{{ end }}
  ordinals: {start: 1}
  # With ordered startup, the first pod would wait for a quorum forever.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "fluxkeeper.selector" . }}
  template:
    metadata:
      # The alert rules group peers by "ensemble".
      labels: {{ include "fluxkeeper.podLabels" . }}
      annotations:
        checksum/config: {{ include "fluxkeeper.config" . | sha256sum | quote }}
        {{- merge (dict) (.Values.podAnnotations | default dict) (dict "prometheus.io/scrape" "true" "prometheus.io/port" "7600") | toYaml | nindent 8 }}
    spec:
      {{- include "fluxkeeper.pod" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      topologySpreadConstraints:
        {{- range $key, $policy := .Values.spread }}
        - topologyKey: {{ $key }}
          whenUnsatisfiable: {{ $policy }}
          maxSkew: 1
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: {{ include "fluxkeeper.podLabels" $ }}
        {{- end }}
      containers:
        - name: peer
          {{- include "fluxkeeper.container" . | nindent 10 }}
          command: [/etc/fluxkeeper/start]
          env:
            {{- include "fluxkeeper.env" . | nindent 12 }}
            - name: PEER
              valueFrom:
                fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}
            {{- include "fluxkeeper.securityEnv" . | trim | nindent 12 }}
            # Commands run by kubectl exec share the peer's memory limit.
            - {name: FLUXKEEPER_OPTS, value: -Xmx64m}
            {{- if .Values.tls.secretName }}
            - {name: FLUXKEEPER_CERT, value: /tls/tls.crt}
            - {name: FLUXKEEPER_KEY, value: /tls/tls.key}
            {{- end }}
          {{- include "fluxkeeper.extraEnv" . | nindent 10 }}
          ports:
            - {name: clients, containerPort: 7400}
            - {name: peers, containerPort: 7500}
            - {name: admin, containerPort: 7600}
            {{- if .Values.zookeeper.enabled }}
            - {name: zookeeper, containerPort: 2181}
            {{- end }}
          {{- with .Values.startupProbe }}
          startupProbe:
            {{- include "fluxkeeper.probe" (list "/livez" (dict "periodSeconds" 10 "timeoutSeconds" 5) .) | nindent 12 }}
          {{- end }}
          livenessProbe:
            {{- $defaults := dict "initialDelaySeconds" 30 "periodSeconds" 10 "timeoutSeconds" 5 }}
            {{- include "fluxkeeper.probe" (list "/livez" $defaults .Values.livenessProbe) | nindent 12 }}
          readinessProbe:
            {{- $defaults = dict "initialDelaySeconds" .Values.dnsCacheSeconds "periodSeconds" 5 "timeoutSeconds" 5 }}
            {{- include "fluxkeeper.probe" (list "/readyz" $defaults .Values.readinessProbe) | nindent 12 }}
          volumeMounts:
            {{- include "fluxkeeper.peerMounts" . | nindent 12 }}
        {{- range .Values.sidecars }}
        - {{ toJson . }}
        {{- end }}
      volumes:
        {{- include "fluxkeeper.peerVolumes" . | nindent 8 }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        {{- include "fluxkeeper.claim" . | nindent 8 }}
