apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "{{ .Release.Name }}"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "fluxkeeper.selector" . }}
