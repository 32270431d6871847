# For clients: only the ready peers.
apiVersion: v1
kind: Service
metadata:
  name: "{{ .Release.Name }}"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  selector: {{ include "fluxkeeper.selector" . }}
  ports:
    - {name: clients, port: 7400}
    {{- if .Values.zookeeper.enabled }}
    - {name: zookeeper, port: 2181}
    {{- end }}
---
# For peers, which must resolve each other before any of them is ready.
apiVersion: v1
kind: Service
metadata:
  name: "{{ .Release.Name }}-peers"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "fluxkeeper.selector" . }}
  ports:
    - {name: clients, port: 7400}
    - {name: peers, port: 7500}
    - {name: admin, port: 7600}
    {{- if .Values.zookeeper.enabled }}
    - {name: zookeeper, port: 2181}
    {{- end }}
