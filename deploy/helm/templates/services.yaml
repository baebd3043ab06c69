{{- if include "store.hasMembers" . -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "store.metadata" (list . "-members" "member") | nindent 2 }}
spec:
  clusterIP: None
  # Members must resolve each other to elect a leader, and no member is ready before that.
  publishNotReadyAddresses: true
  selector:
    {{- include "store.selector" (list . "member") | nindent 4 }}
  ports:
    - {name: client, port: 7400, targetPort: client}
    - {name: raft, port: 7401, targetPort: raft}
    {{- with include "store.zookeeperPort" . }}
    - {name: zookeeper, port: {{ . }}}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "store.metadata" (list . "" "client") | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  {{- if ne $.Values.service.type "LoadBalancer" }}{{ fail "service.loadBalancerSourceRanges needs service.type: LoadBalancer" }}{{ end }}
  loadBalancerSourceRanges: {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "store.selector" (list . "member") | nindent 4 }}
  ports:
    - {name: https, port: 7400, targetPort: client, appProtocol: https}
    {{- with include "store.zookeeperPort" . }}
    - {name: zookeeper, port: {{ . }}}
    {{- end }}
{{- end }}
