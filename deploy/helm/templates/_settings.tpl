{{/* The settings that the chart depends on. Those that differ between pods are in the StatefulSet's environment. */}}
{{- define "store.fixedSettings" -}}
node:
  data: /var/lib/store/data
client:
  listen: 0.0.0.0:7400
raft:
  listen: 0.0.0.0:7401
cluster:
  name: {{ .Values.clusterName | default (include "store.name" .) | quote }}
tls:
  mode: require
  certificate: /var/run/store/tls/tls.crt
  key: /var/run/store/tls/tls.key
  authorities: /var/run/store/tls/ca.crt
  member-name: {{ .Values.tls.memberName | default (printf "%s.member.store" (include "store.name" .)) | quote }}
access:
  root-password-file: /var/run/store/root/password
  providers: /var/run/store/config/providers.yaml
{{- if dig "masterKey" "secretName" "" .Values.AsMap }}
secrets:
  key-file: /var/run/store/master-key/master.key
{{- end }}
{{- end -}}

{{/* store.yaml. The HTTP and DNS ports are off by default; the client port also serves HTTP. */}}
{{- define "store.settings" -}}
{{- $fixed := include "store.fixedSettings" . | fromYaml -}}
{{- $perPod := list "node.name" "client.advertise" "raft.advertise" "cluster.members" "cluster.join" "cluster.founding-witnesses" -}}
{{- range $section, $keys := .Values.settings -}}
  {{- range $key, $_ := $keys -}}
    {{- if or (dig $section $key "" $fixed) (has (printf "%s.%s" $section $key) $perPod) -}}
      {{- fail (printf "settings.%s.%s is set by the chart; remove it" $section $key) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- if eq (dig "tls" "client-certificates" "" .Values.settings) "require" -}}
  {{- fail "settings.tls.client-certificates cannot be require, because the kubelet's probes have no certificate" -}}
{{- end -}}
{{- $settings := mergeOverwrite (dict "http" (dict "listen" "") "dns" (dict "listen" "")) (deepCopy .Values.settings) $fixed -}}
{{- if .Values.ingress.enabled -}}
  {{- $_ := set $settings.http "allowed-hosts" (append (dig "allowed-hosts" list $settings.http) .Values.ingress.host | uniq) -}}
{{- end -}}
{{- toYaml $settings -}}
{{- end -}}

{{/* The port for ZooKeeper clients; empty if there is none. */}}
{{- define "store.zookeeperPort" -}}
{{- dig "zookeeper" "listen" "" (.Values.settings | default dict) | toString | regexFind ":[0-9]+$" | trimPrefix ":" -}}
{{- end -}}

{{/* providers.yaml, with the roles of the chart's own service accounts. */}}
{{- define "store.providers" -}}
{{- $account := printf "system:serviceaccount:%s:%s" .Release.Namespace (include "store.name" .) -}}
{{- $tokens := .Values.serviceAccountTokens -}}
{{- $rules := $tokens.rules -}}
{{- if .Values.backup.enabled -}}
  {{- $rules = append $rules (dict "subject" (print $account "-backup") "roles" (list "operator")) -}}
{{- end -}}
{{- if .Values.sync.enabled -}}
  {{- $rules = append $rules (dict "subject" (print $account "-sync") "roles" (list "kubernetes-sync")) -}}
  {{- $rules = append $rules (dict "subject" (print $account "-sync-setup") "roles" (list "administrator")) -}}
{{- end -}}
{{- $providers := .Values.identityProviders -}}
{{- if $tokens.enabled -}}
  {{- $own := "/var/run/secrets/kubernetes.io/serviceaccount" -}}
  {{- $provider := merge (dict "name" "k8s" "rules" $rules) (pick $tokens "issuer" "keys" "audience") -}}
  {{- if not $tokens.publicKeys -}}
    {{- $provider = merge $provider (dict "ca" (print $own "/ca.crt") "token-file" (print $own "/token")) -}}
  {{- end -}}
  {{- if and $tokens.detectIssuer (eq $tokens.issuer "https://kubernetes.default.svc.cluster.local") -}}
    {{- $provider = set (omit $provider "issuer") "issuer-from" (print $own "/token") -}}
  {{- end -}}
  {{- $providers = prepend $providers $provider -}}
{{- end -}}
{{- toYaml (dict "providers" $providers) -}}
{{- end -}}
