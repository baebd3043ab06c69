{{- $name := include "store.name" . -}}
{{- $monitor := .Values.serviceMonitor -}}
{{- if $monitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "store.metadata" (list . "" "member") | nindent 2 }}
    {{- with $monitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "store.selector" (list . "member") | nindent 6 }}
  endpoints:
    - port: client
      scheme: https
      interval: {{ $monitor.interval }}
      authorization:
        credentials:
          name: {{ $monitor.secretName | default (print $name "-metrics") | quote }}
          key: token
      tlsConfig:
        # All members share one certificate.
        serverName: {{ $name }}-0.{{ include "store.memberDomain" . }}
        ca:
          secret:
            name: {{ include "store.tlsSecret" . }}
            key: ca.crt
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ $name }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
{{- if .Values.sync.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "store.metadata" (list . "-sync" "sync") | nindent 2 }}
    {{- with $monitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      {{- include "store.selector" (list . "sync") | nindent 6 }}
  endpoints:
    - port: http
      interval: {{ $monitor.interval }}
{{- end }}
{{- end }}
{{- if .Values.alerts.enabled }}
{{- $rules := .Files.Get "files/alerts.yml" }}
{{- if not (contains "groups:" $rules) }}
{{- fail "files/alerts.yml has no rules (expected: a symbolic link to deploy/prometheus/alerts.yml, or a copy of that file)" }}
{{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "store.metadata" (list . "" "member") | nindent 2 }}
    {{- with .Values.alerts.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $rules | replace `job="store"` (printf "job=%q" $name) | nindent 2 }}
{{- end }}
