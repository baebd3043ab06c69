{{- if include "store.hasMembers" . -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "store.metadata" (list . "" "member") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "store.selector" (list . "member") | nindent 6 }}
{{- end }}
