{{- if .Values.restore }}
# Peer 1's volume, which the StatefulSet finds by its name. It must outlive this template.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-{{ include "fluxkeeper.name" . }}-1
  labels: {{ include "fluxkeeper.selector" . }}
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false
spec:
  {{- include "fluxkeeper.claim" . | nindent 2 }}
---
# A Job rather than an init container, which would restore again whenever a peer's volume is replaced.
apiVersion: batch/v1
kind: Job
metadata:
  name: "{{ include "fluxkeeper.name" . }}-restore"
  labels: {{ include "fluxkeeper.labels" . }}
spec:
  # A restore needs an empty volume, so a second attempt would only hide the first error.
  backoffLimit: 0
  template:
    spec:
      {{- include "fluxkeeper.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: restore
          {{- include "fluxkeeper.container" . | nindent 10 }}
          command: [/etc/fluxkeeper/restore, {{ quote .Values.restore }}{{ if .Values.restoreClientsStopped }}, "--clients-stopped"{{ end }}]
          env:
            {{- include "fluxkeeper.env" . | nindent 12 }}
            - {name: PEER, value: "1"}
            {{- include "fluxkeeper.securityEnv" . | trim | nindent 12 }}
          {{- include "fluxkeeper.extraEnv" . | nindent 10 }}
          volumeMounts:
            {{- include "fluxkeeper.peerMounts" . | nindent 12 }}
            - {name: backups, mountPath: /backups, readOnly: true}
      volumes:
        {{- include "fluxkeeper.peerVolumes" . | nindent 8 }}
        - name: data
          persistentVolumeClaim: {claimName: data-{{ include "fluxkeeper.name" . }}-1}
        - name: backups
          persistentVolumeClaim: {claimName: {{ quote .Values.backup.claimName }}}
{{- end }}
