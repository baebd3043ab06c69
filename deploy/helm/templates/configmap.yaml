{{- if include "store.hasMembers" . -}}
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "store.metadata" (list . "" "member") | nindent 2 }}
data:
  store.yaml: |
    {{- include "store.settings" . | nindent 4 }}
  providers.yaml: |
    {{- include "store.providers" . | nindent 4 }}
  # Not in store.yaml, so that a change of replicas restarts no pod.
  witnesses: {{ print (include "store.witnesses" .) "\n" | quote }}
{{- end }}
