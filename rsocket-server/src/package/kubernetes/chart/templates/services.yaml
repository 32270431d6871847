# For clients: only the ready peers.
apiVersion: v1
kind: Service
metadata:
  name: "{{ include "fluxkeeper.name" . }}"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  selector: {{ include "fluxkeeper.podLabels" . }}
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
  name: "{{ include "fluxkeeper.name" . }}-peers"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "fluxkeeper.podLabels" . }}
  ports:
    - {name: clients, port: 7400}
    - {name: peers, port: 7500}
    - {name: admin, port: 7600}
    {{- if .Values.zookeeper.enabled }}
    - {name: zookeeper, port: 2181}
    {{- end }}
