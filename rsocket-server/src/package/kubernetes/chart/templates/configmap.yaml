apiVersion: v1
kind: ConfigMap
metadata:
  name: "{{ include "fluxkeeper.name" . }}"
  labels: {{ include "fluxkeeper.labels" . }}
data:
  peer.yaml: |
    {{- include "fluxkeeper.config" . | nindent 4 }}
    ensemble:
      {{- range until (int .Values.replicas) }}
      {{ add1 . }}: {{ include "fluxkeeper.name" $ }}-{{ add1 . }}.{{ include "fluxkeeper.domain" $ }}:7500:7400
      {{- end }}
  {{- (.Files.Glob "scripts/*").AsConfig | nindent 2 }}
