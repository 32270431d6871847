{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: "{{ include "fluxkeeper.name" . }}"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  podSelector:
    matchLabels: {{ include "fluxkeeper.podLabels" . }}
  policyTypes: [Ingress]
  # No rule may have an empty "from", which would admit everybody.
  ingress:
    - ports: [{port: 7500}, {port: 7400}]
      from:
        - podSelector:
            matchLabels: {{ include "fluxkeeper.podLabels" . }}
    - ports: [{port: 7600}]
      from:
        - podSelector:
            matchLabels: {app: {{ include "fluxkeeper.name" . }}-backup}
        {{- range .Values.networkPolicy.admin }}
        - {{ toJson . }}
        {{- end }}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports:
        - port: 7400
        {{- if $.Values.zookeeper.enabled }}
        - port: 2181
        {{- end }}
        {{- with int ($.Values.config).webSocketPort }}
        - port: {{ . }}
        {{- end }}
    {{- end }}
{{- end }}
