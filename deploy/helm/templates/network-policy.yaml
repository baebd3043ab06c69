{{- if and (.Values.networkPolicy).enabled (include "store.hasMembers" .) -}}
{{- $members := include "store.selector" (list . "member") -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "store.metadata" (list . "" "member") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- $members | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 7401}]
      from:
        - podSelector:
            matchLabels: {{- $members | nindent 14 }}
    - ports: [{port: 7400}{{ with include "store.zookeeperPort" . }}, {port: {{ . }}}{{ end }}]
      {{- with .Values.networkPolicy.clients }}
      from:
        - podSelector:
            matchLabels: {{- omit (fromYaml $members) "app.kubernetes.io/component" | toYaml | nindent 14 }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
{{- end }}
