{{- $name := include "store.name" . -}}
{{- $monitor := .Values.serviceMonitor -}}
{{- if $monitor.enabled }}
{{- if include "store.hasMembers" . }}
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
{{- end }}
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
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "store.metadata" (list . "" "member") | nindent 2 }}
    {{- with .Values.alerts.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  groups:
    {{- if include "store.hasMembers" . }}
    {{- include "store.alerts" (list . "alerts.yml" $name) | nindent 4 }}
    {{- end }}
    {{- if .Values.sync.enabled }}
    {{- include "store.alerts" (list . "sync-alerts.yml" (print $name "-sync")) | nindent 4 }}
    {{- end }}
{{- end }}
