{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: "{{ include "fluxkeeper.name" . }}"
  labels: {{ toJson .Values.podMonitor.labels }}
spec:
  selector:
    matchLabels: {{ include "fluxkeeper.podLabels" . }}
  podTargetLabels: [ensemble]
  podMetricsEndpoints:
    - {port: admin, interval: 15s}
{{- end }}
