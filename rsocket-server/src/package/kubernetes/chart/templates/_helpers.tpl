{{/* The name of the Service and the StatefulSet, and the prefix of all other names. */}}
{{- define "fluxkeeper.name" -}}
{{ tpl (.Values.fullnameOverride | default .Release.Name) . }}
{{- end }}

{{/* The domain of the pods' DNS names. */}}
{{- define "fluxkeeper.domain" -}}
{{ include "fluxkeeper.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* Selects only the peers, even if the pods of a parent chart have the same "app". */}}
{{- define "fluxkeeper.podLabels" -}}
{app: {{ include "fluxkeeper.name" . | quote }}, ensemble: {{ include "fluxkeeper.name" . | quote }}}
{{- end }}

{{/* The StatefulSet's selector, which also labels its volumes. Kubernetes does not allow changing it. */}}
{{- define "fluxkeeper.selector" -}}
{app: {{ include "fluxkeeper.name" . | quote }}}
{{- end }}

{{- define "fluxkeeper.labels" -}}
{app.kubernetes.io/name: fluxkeeper, app.kubernetes.io/instance: {{ .Release.Name | quote }}}
{{- end }}

{{/* Removes nulls from a map, in place. Null unsets a value, but Helm removes it only if the chart has a default. */}}
{{- define "fluxkeeper.removeNulls" -}}
{{- range $key, $value := . }}
  {{- if kindIs "invalid" $value }}
    {{- $_ := unset $ $key }}
  {{- else if kindIs "map" $value }}
    {{- include "fluxkeeper.removeNulls" $value }}
  {{- end }}
{{- end }}
{{- end }}

{{/* The value "config" without nulls, as YAML. */}}
{{- define "fluxkeeper.userConfig" -}}
{{- $config := .Values.config | default dict | deepCopy }}
{{- include "fluxkeeper.removeNulls" $config }}
{{- toYaml $config }}
{{- end }}

{{/* The peer's configuration without the members, so that scaling restarts no pod. */}}
{{- define "fluxkeeper.config" -}}
{{- $config := include "fluxkeeper.userConfig" . | fromYaml }}
{{- /* The peer binds all addresses, because its DNS name may still point to the previous pod. */}}
{{- $own := dict "id" "${PEER}" "data" "/data/peer" "client" "0.0.0.0:7400" "peer" "0.0.0.0:7500" "admin" "0.0.0.0:7600" }}
{{- if .Values.zookeeper.enabled }}
  {{- $_ := set $own "zookeeper" (dict "clientPort" 2181) }}
{{- end }}
{{- if .Values.tls.secretName }}
  {{- $files := dict "certificate" "/tls/tls.crt" "key" "/tls/tls.key" "ca" "/tls/ca.crt" }}
  {{- $_ := set $own "tls" (merge $files (pick .Values.tls "clients" "peers")) }}
{{- end }}
{{- if .Values.backup.tokenSecretName }}
  {{- $_ := set $own "access" (dict "super" (append (dig "access" "super" list $config) "user:backup" | uniq)) }}
{{- end }}
{{- mergeOverwrite (dict "log" (dict "format" "json")) $config $own | toYaml }}
{{- end }}

{{- define "fluxkeeper.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests: {storage: {{ .Values.storage.size }}}
{{- end }}

{{/* The following parts are common to the pods of peers and jobs. */}}
{{- define "fluxkeeper.pod" -}}
automountServiceAccountToken: false
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
priorityClassName: {{ quote .Values.priorityClassName }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "fluxkeeper.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
resources:
  requests: {cpu: {{ quote .Values.cpu }}, memory: {{ int .Values.memoryMiB }}Mi}
  limits: { {{- with .Values.cpuLimit }}cpu: {{ quote . }}, {{ end }}memory: {{ int .Values.memoryMiB }}Mi}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{- define "fluxkeeper.env" -}}
{{- $memory := printf "-Xmx%dm -XX:MaxDirectMemorySize=%dm" (div .Values.memoryMiB 2) (div .Values.memoryMiB 4) -}}
- {name: RELEASE, value: {{ include "fluxkeeper.name" . | quote }}}
- {name: DOMAIN, value: {{ include "fluxkeeper.domain" . }}}
- {name: FLUXKEEPER_SERVER_OPTS, value: {{ print $memory " " (.Values.jvmOptions | default "") | trim | quote }}}
{{- if .Values.secretName }}
- {name: FLUXKEEPER_SECRET_FILE, value: /secret/secret}
{{- end }}
{{- if .Values.tls.secretName }}
- {name: FLUXKEEPER_CA, value: /tls/ca.crt}
{{- end }}
{{- end }}

{{/*
The keys that close or open the ports; follows the variable PEER. They are not in the ConfigMap, because a pod that
still runs 0.7.0 would read them when its container restarts, and refuse the file.
*/}}
{{- define "fluxkeeper.securityEnv" -}}
{{- if .Values.secretName }}
{{- $name := include "fluxkeeper.name" . }}
{{- $names := .Values.names | default list }}
{{- range list $name (print $name "-peers") (printf "%s-$(PEER).%s-peers" $name $name) }}
  {{- $qualified := print . "." $.Release.Namespace }}
  {{- $names = concat $names (list . $qualified (print $qualified ".svc") (print $qualified ".svc." $.Values.clusterDomain)) }}
{{- end }}
- {name: FLUXKEEPER_CFG_SECRET, value: /secret/secret}
- {name: FLUXKEEPER_CFG_NAMES, value: {{ join "," $names | quote }}}
{{- end }}
{{- with .Values.insecure }}
- {name: FLUXKEEPER_CFG_INSECURE, value: {{ join "," . | quote }}}
{{- end }}
{{- end }}

{{/* Ends the "env" of a container that reads the peer's configuration, and adds its "envFrom". */}}
{{- define "fluxkeeper.extraEnv" -}}
{{- range .Values.extraEnv }}
  - {{ toJson . }}
{{- end }}
{{- with .Values.extraEnvFrom }}
envFrom: {{ toJson . }}
{{- end }}
{{- end }}

{{/* Takes a probe's path, its default settings and the user's. */}}
{{- define "fluxkeeper.probe" -}}
httpGet: {path: {{ index . 0 }}, port: admin}
{{- $settings := index . 1 }}
{{- range $name, $value := index . 2 }}
  {{- $_ := set $settings $name $value }}
{{- end }}
{{ toYaml $settings }}
{{- end }}

{{- define "fluxkeeper.mounts" -}}
- {name: configuration, mountPath: /etc/fluxkeeper}
- {name: temporary, mountPath: /tmp}
{{- if .Values.secretName }}
- {name: secret, mountPath: /secret}
{{- end }}
{{- if .Values.tls.secretName }}
- {name: tls, mountPath: /tls}
{{- end }}
{{- end }}

{{- define "fluxkeeper.volumes" -}}
- name: configuration
  configMap: {name: {{ include "fluxkeeper.name" . | quote }}, defaultMode: 0555}
- name: temporary
  emptyDir: {}
{{- with .Values.secretName }}
- name: secret
  secret: {secretName: {{ quote . }}, defaultMode: 0440, items: [{key: secret, path: secret}]}
{{- end }}
{{- end }}

{{/* The mounts and volumes of a container that reads the peer's configuration. */}}
{{- define "fluxkeeper.peerMounts" -}}
{{ include "fluxkeeper.mounts" . }}
- {name: data, mountPath: /data}
{{- range .Values.extraVolumeMounts }}
- {{ toJson . }}
{{- end }}
{{- end }}

{{- define "fluxkeeper.peerVolumes" -}}
{{ include "fluxkeeper.volumes" . }}
{{- with .Values.tls.secretName }}
- name: tls
  secret: {secretName: {{ quote . }}, defaultMode: 0440}
{{- end }}
{{- range .Values.extraVolumes }}
- {{ toJson . }}
{{- end }}
{{- end }}
