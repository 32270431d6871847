{{- /* Rejects mistakes that the schema cannot explain or see. Without a cluster, lookup finds nothing. */}}
{{- $name := include "fluxkeeper.name" . }}
{{- $config := include "fluxkeeper.userConfig" . | fromYaml }}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,44}$" $name) }}
  {{- fail "fullnameOverride, or else the release name, must start with a letter and have at most 45 letters, digits and dashes" }}
{{- end }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
  {{- $labels := .metadata.labels | default dict }}
  {{- $sameRelease := and (eq (get $labels "app.kubernetes.io/name") "fluxkeeper") (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) }}
  {{- $sameChart := eq (dig "annotations" "fluxkeeper.io/chart" $.Chart.Name .metadata) $.Chart.Name }}
  {{- if and $sameRelease $sameChart (ne .metadata.name $name) }}
    {{- fail (printf "fullnameOverride must stay %s: under another name, the peers would start with empty volumes" .metadata.name) }}
  {{- end }}
{{- end }}

{{- $managed := list "id" "ensemble" "data" "client" "peer" "admin" "acceptLoss" "found" "secret" "insecure" "names" "zookeeper.clientPort" "tls.certificate" "tls.key" "tls.ca" "tls.clients" "tls.peers" }}
{{- range $managed }}
  {{- $path := splitList "." . }}
  {{- if hasKey (contains "." . | ternary (get $config (first $path) | default dict) $config) (last $path) }}
    {{- fail (printf "config.%s must not be set: the chart manages it (see values.yaml and kubernetes.md)" .) }}
  {{- end }}
{{- end }}
{{- $zooKeeperPorts := list "secureClientPort" "secureClientPortAddress" "clientPortAddress" }}
{{- range $zooKeeperPorts }}
  {{- if hasKey (get $config "zookeeper" | default dict) . }}
    {{- fail (printf "config.zookeeper.%s must not be set: ZooKeeper clients use port 2181, with or without TLS" .) }}
  {{- end }}
{{- end }}
{{- $keys := printf "%s|zookeeper(%s)" (join "|" $managed) (join "|" $zooKeeperPorts) | replace "." "" }}
{{- range .Values.extraEnv }}
  {{- if regexMatch (printf "^(PEER|RELEASE|DOMAIN|FLUXKEEPERSERVEROPTS|FLUXKEEPERSECRETFILE|FLUXKEEPERCFG(?i:%s))$" $keys) (regexReplaceAll "[-_.]" .name "") }}
    {{- fail (printf "extraEnv must not set %s: the chart manages it (see values.yaml and kubernetes.md)" .name) }}
  {{- end }}
{{- end }}
{{- if lt (dig "initialDelaySeconds" .Values.dnsCacheSeconds (.Values.readinessProbe | default dict) | int) (int .Values.dnsCacheSeconds) }}
  {{- fail "readinessProbe.initialDelaySeconds must be at least dnsCacheSeconds, or a rollout could stop a pod before the others reach the last one" }}
{{- end }}
{{- if regexMatch "-Xm[sx]|(Max|Initial)HeapSize|MaxRAM|MaxDirectMemorySize" (.Values.jvmOptions | default "") }}
  {{- fail "jvmOptions must not size the memory: set memoryMiB, which also sets the container's limit" }}
{{- end }}
{{- if regexMatch `^([0-9]{1,3}([.][0-9]*)?M|0?[.][0-9]*G)` .Values.storage.size }}
  {{- fail "storage.size must be at least 1G: a peer keeps 256 MiB free, and needs room for its journal" }}
{{- end }}
{{- if regexMatch ":[^/]*$" .Values.image.repository }}
  {{- fail "image.repository must not have a tag: set image.tag" }}
{{- end }}

{{- /* A peer refuses such ports too, but only once the rollout has stopped its predecessor. */}}
{{- $open := list }}
{{- if .Values.tls.secretName }}
  {{- $login := or .Values.secretName (dig "access" "required" "" $config) (eq (dig "tls" "clientCertificates" "" $config) "required") }}
  {{- if eq .Values.tls.clients "both" }}
    {{- $open = list "clients" "zookeeper" "admin" }}
  {{- else if not $login }}
    {{- $open = list "clients" "zookeeper" }}
  {{- end }}
  {{- if eq .Values.tls.peers "both" }}
    {{- $open = append $open "peers" }}
  {{- end }}
{{- else if not .Values.secretName }}
  {{- $open = list "clients" "zookeeper" "admin" "peers" }}
{{- end }}
{{- if ne (dig "zookeeper" "clientPortTls" "required" $config | toString) "required" }}
  {{- $open = append $open "zookeeper" | uniq }}
{{- end }}
{{- range concat (.Values.insecure | default list) (empty .Values.zookeeper.enabled | ternary (list "zookeeper") list) }}
  {{- $open = eq . "all" | ternary list (without $open .) }}
{{- end }}
{{- with join "," $open }}
  {{- $close := printf "Run\n  fluxkeeper secret | kubectl create secret generic %s -n %s --from-file=secret=/dev/stdin\nand add --set secretName=%s" $name $.Release.Namespace $name }}
  {{- fail (printf "these ports would be open to anyone: %s. %s. To leave them open, add --set 'insecure={%s}'. A running ensemble first needs both: see \"Upgrade from 0.7.0\" in kubernetes.md" . ($.Values.secretName | empty | ternary $close "Require TLS on them") .) }}
{{- end }}

{{- if and (or .Values.backup.tokenSecretName .Values.restore) (not .Values.backup.claimName) }}
  {{- fail "backup.claimName must name the volume for backups" }}
{{- end }}
{{- if and .Values.backup.tokenSecretName (not .Values.secretName) }}
  {{- if not (or .Values.tls.secretName (dig "access" "plain" false $config)) }}
    {{- fail "backups need secretName, tls.secretName, or config.access.plain=true to send the token unencrypted" }}
  {{- end }}
  {{- if and (eq (dig "tls" "clientCertificates" "" $config) "required") (not .Values.backup.certificateSecretName) }}
    {{- fail "backups need backup.certificateSecretName, because client certificates are required" }}
  {{- end }}
{{- end }}

{{- if .Values.restore }}
  {{- if .Release.IsUpgrade }}
    {{- fail "restore works only with helm install; to start the restored peers, pass --set restore=" }}
  {{- end }}
  {{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
    {{- if regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name }}
      {{- fail (printf "the volume %s exists: delete the peers' volumes, or restore under another release name" .metadata.name) }}
    {{- end }}
  {{- end }}
{{- else }}
  {{- with lookup "batch/v1" "Job" .Release.Namespace (print $name "-restore") }}
    {{- if not .status.succeeded }}
      {{- fail (printf "the restore has not succeeded, so the peers would start empty: see kubectl logs job/%s-restore" $name) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* A removed peer stops serving, so a ready pod is still a member. */}}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "spec" "replicas" 0 }}
{{- range untilStep (int .Values.replicas) (int $running) 1 }}
  {{- $pod := printf "%s-%d" $name (add1 .) }}
  {{- range lookup "v1" "Pod" $.Release.Namespace $pod | dig "status" "conditions" list }}
    {{- if and (eq .type "Ready") (eq .status "True") }}
      {{- fail (printf "%s still serves: run kubectl exec %s-1 -- /etc/fluxkeeper/resize %d, and wait until the pod is not ready" $pod $name (int $.Values.replicas)) }}
    {{- end }}
  {{- end }}
{{- end }}
