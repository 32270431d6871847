apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ .Release.Name }}"
  labels: {{ include "fluxkeeper.labels" . }}
data:
  peer.yaml: |
    {{- include "fluxkeeper.config" . | nindent 4 }}
    ensemble:
      {{- range until (int .Values.replicas) }}
      {{ add1 . }}: {{ $.Release.Name }}-{{ add1 . }}.{{ include "fluxkeeper.domain" $ }}:7500:7400
      {{- end }}
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
