{{- if and .Values.backup.claimName (or .Values.secretName .Values.backup.tokenSecretName) (not .Values.restore) }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: "{{ include "fluxkeeper.name" . }}-backup"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 7200
      template:
        metadata:
          labels: {app: {{ include "fluxkeeper.name" . }}-backup}
        spec:
          {{- include "fluxkeeper.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "fluxkeeper.container" . | nindent 14 }}
              command: [/etc/fluxkeeper/backup, "{{ .Values.replicas }}", "{{ int .Values.backup.keep }}"]
              env:
                {{- include "fluxkeeper.env" . | nindent 16 }}
                {{- if not .Values.secretName }}
                - name: TOKEN
                  valueFrom:
                    secretKeyRef: {name: {{ quote .Values.backup.tokenSecretName }}, key: token}
                {{- end }}
                {{- if .Values.backup.certificateSecretName }}
                - {name: FLUXKEEPER_CERT, value: /certificate/tls.crt}
                - {name: FLUXKEEPER_KEY, value: /certificate/tls.key}
                {{- end }}
              volumeMounts:
                {{- include "fluxkeeper.mounts" . | nindent 16 }}
                - {name: backups, mountPath: /backups}
                {{- if .Values.backup.certificateSecretName }}
                - {name: certificate, mountPath: /certificate}
                {{- end }}
          volumes:
            {{- include "fluxkeeper.volumes" . | nindent 12 }}
            - name: backups
              persistentVolumeClaim: {claimName: {{ quote .Values.backup.claimName }}}
            {{- with .Values.tls.secretName }}
            - name: tls
              secret: {secretName: {{ quote . }}, items: [{key: ca.crt, path: ca.crt}]}
            {{- end }}
            {{- with .Values.backup.certificateSecretName }}
            - name: certificate
              secret: {secretName: {{ quote . }}, defaultMode: 0440}
            {{- end }}
{{- end }}
