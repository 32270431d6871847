apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: "{{ include "fluxkeeper.name" . }}"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "fluxkeeper.podLabels" . }}
