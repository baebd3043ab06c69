{{/* `helm upgrade --reuse-values` omits the defaults of values that the installed chart lacked, so templates accept their absence. */}}

{{- define "store.defaultName" -}}
{{ ternary .Release.Name (printf "%s-store" .Release.Name) (contains "store" .Release.Name) }}
{{- end -}}

{{/* The prefix of all object names. The limit leaves room for the suffixes that the chart and Kubernetes append. */}}
{{- define "store.name" -}}
{{- $name := .Values.fullnameOverride | default (include "store.defaultName" .) -}}
{{- if not (regexMatch "^[a-z][a-z0-9-]{0,39}$" $name) -}}
{{- fail (printf "the release name or fullnameOverride gives the name %q (expected: at most 40 of a-z, 0-9 and '-', starting with a letter)" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{/* Takes (list $ COMPONENT). Two copies of the chart in one release differ only in fullnameOverride. */}}
{{- define "store.selector" -}}
{{- $name := include "store.name" (first .) -}}
app.kubernetes.io/name: {{ eq $name (include "store.defaultName" (first .)) | ternary "store" (quote $name) }}
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end -}}

{{/* Takes (list $ COMPONENT). */}}
{{- define "store.labels" -}}
{{ include "store.selector" . }}
app.kubernetes.io/version: {{ (first .).Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ (first .).Release.Service }}
{{- end -}}

{{/* The labels and annotations of a pod. Takes (list $ COMPONENT VALUES), where VALUES has podLabels and podAnnotations. */}}
{{- define "store.podMetadata" -}}
{{- $own := include "store.labels" (initial .) -}}
labels:
  {{- $own | nindent 2 }}
  {{- range $name, $value := (last .).podLabels }}
  {{- if hasKey (fromYaml $own) $name }}{{ fail (printf "the pod label %s is set by the chart; remove it" $name) }}{{ end }}
  {{ quote $name }}: {{ quote $value }}
  {{- end }}
{{- with (last .).podAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Not empty if the release runs members. Two values must agree, so that one mistake cannot stop a cluster. */}}
{{- define "store.hasMembers" -}}
{{- $members := dig "enabled" true (.Values.members | default dict) -}}
{{- if ne $members (empty (.Values.externalStore).endpoints) -}}
{{- fail "members.enabled: false and externalStore.endpoints need each other; set both, or neither" -}}
{{- end -}}
{{- if $members }}true{{ end -}}
{{- end -}}

{{/* The name, namespace and labels of an object. Takes (list $ NAME-SUFFIX COMPONENT). */}}
{{- define "store.metadata" -}}
name: {{ include "store.name" (first .) }}{{ index . 1 }}
namespace: {{ (first .).Release.Namespace | quote }}
labels:
  {{- include "store.labels" (list (first .) (last .)) | nindent 2 }}
{{- end -}}

{{/* The domain of the headless Service, in which each pod has a DNS name. */}}
{{- define "store.memberDomain" -}}
{{ include "store.name" . }}-members.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* The client addresses of the initial members, or of the external Store. */}}
{{- define "store.endpoints" -}}
{{- if include "store.hasMembers" . -}}
{{- range $i := until (int .Values.initialMembers) -}}
{{ if $i }},{{ end }}{{ include "store.name" $ }}-{{ $i }}.{{ include "store.memberDomain" $ }}:7400
{{- end -}}
{{- else -}}
{{ join "," .Values.externalStore.endpoints }}
{{- end -}}
{{- end -}}

{{- define "store.tlsSecret" -}}
{{ .Values.tls.secretName | default (printf "%s-tls" (include "store.name" .)) | quote }}
{{- end -}}

{{- define "store.backupClaim" -}}
{{ .Values.backup.claimName | default (printf "%s-backup" (include "store.name" .)) | quote }}
{{- end -}}

{{/* The spec of a PersistentVolumeClaim. Takes a "storage" value. */}}
{{- define "store.claim" -}}
accessModes: [ReadWriteOnce]
resources:
  requests:
    storage: {{ .size }}
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
{{- end -}}

{{/* The fields that all pods share. Service links would add STORE_* variables to the environment. */}}
{{- define "store.pod" -}}
enableServiceLinks: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* The fields that all containers share. */}}
{{- define "store.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end -}}

{{/* How the chart's pods connect to Store: the keys of externalStore, also for the release's own members. */}}
{{- define "store.connection" -}}
{{- $external := ternary (.Values.externalStore | default dict) dict (empty (include "store.hasMembers" .)) -}}
tls: {{ dig "tls" true $external }}
insecurePlaintext: {{ dig "insecurePlaintext" false $external }}
tokenSecretName: {{ dig "tokenSecretName" "" $external | quote }}
{{- end -}}

{{/* The environment, mounts and volumes of a pod that calls Store. */}}
{{- define "store.clientEnv" -}}
{{- $connection := include "store.connection" . | fromYaml -}}
- {name: STORE_ENDPOINTS, value: {{ include "store.endpoints" . | quote }}}
{{- if $connection.tls }}
- {name: STORE_CA, value: /var/run/store/ca.crt}
{{- end }}
{{- if or $connection.tokenSecretName .Values.serviceAccountTokens.enabled }}
- {name: STORE_TOKEN, value: "@/var/run/store/token"}
{{- if $connection.insecurePlaintext }}
- {name: STORE_INSECURE_PLAINTEXT, value: "true"}
{{- else if not $connection.tls }}
{{- fail "without TLS, others on the network could read the token; set externalStore.tls to true, or accept that risk with externalStore.insecurePlaintext" }}
{{- end }}
{{- end }}
{{- end -}}

{{- define "store.clientMounts" -}}
- {name: credentials, mountPath: /var/run/store, readOnly: true}
- {name: tmp, mountPath: /tmp}
{{- end -}}

{{- define "store.clientVolumes" -}}
{{- $connection := include "store.connection" . | fromYaml -}}
{{- if and (include "store.hasMembers" .) (not .Values.serviceAccountTokens.enabled) -}}
{{- fail "the backup and the sync authenticate with service-account tokens; set serviceAccountTokens.enabled to true" -}}
{{- end -}}
- name: credentials
  projected:
    sources:
      {{- if $connection.tokenSecretName }}
      - secret:
          name: {{ quote $connection.tokenSecretName }}
          items:
            - {key: token, path: token}
      {{- else }}
      - serviceAccountToken:
          path: token
          audience: {{ quote .Values.serviceAccountTokens.audience }}
          expirationSeconds: 3600
      {{- end }}
      {{- if $connection.tls }}
      - secret:
          name: {{ include "store.tlsSecret" . }}
          items:
            - {key: ca.crt, path: ca.crt}
      {{- end }}
- name: tmp
  emptyDir: {}
{{- end -}}
