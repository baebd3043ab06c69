{{- if .Values.ingress.enabled -}}
{{- if not (include "store.hasMembers" .) }}{{ fail "ingress.enabled needs members.enabled" }}{{ end -}}
{{- $host := required "ingress.host is not set (expected: the host name of the console)" .Values.ingress.host -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  {{- include "store.metadata" (list . "" "console") | nindent 2 }}
  annotations: {{- toYaml .Values.ingress.annotations | nindent 4 }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  tls:
    - hosts: [{{ quote $host }}]
      {{- with .Values.ingress.tlsSecretName }}
      secretName: {{ quote . }}
      {{- end }}
  rules:
    - host: {{ quote $host }}
      http:
        paths:
          {{- range $path, $type := dict "/" "Exact" "/ui" "Prefix" "/api/v1" "Prefix" }}
          - path: {{ $path }}
            pathType: {{ $type }}
            backend:
              service:
                name: {{ include "store.name" $ }}
                port: {name: https}
          {{- end }}
{{- end }}
