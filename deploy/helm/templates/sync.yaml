{{- if .Values.sync.enabled -}}
{{- $sync := .Values.sync -}}
{{- $selector := include "store.selector" (list . "sync") -}}
{{- if and $sync.watchNamespace $sync.targetNamespace (ne $sync.watchNamespace $sync.targetNamespace) -}}
{{- fail (printf "sync.targetNamespace is %s (expected: empty, or the same as sync.watchNamespace)" $sync.targetNamespace) -}}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "store.metadata" (list . "-sync" "sync") | nindent 2 }}
spec:
  clusterIP: None
  selector: {{- $selector | nindent 4 }}
  ports:
    - {name: http, port: 7404, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "store.metadata" (list . "-sync" "sync") | nindent 2 }}
spec:
  replicas: {{ $sync.replicas }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      {{- include "store.podMetadata" (list . "sync" $sync) | nindent 6 }}
    spec:
      {{- include "store.pod" . | nindent 6 }}
      serviceAccountName: {{ include "store.name" . }}-sync
      {{- with $sync.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
      containers:
        - name: sync
          {{- include "store.container" . | nindent 10 }}
          command: [store, kubernetes, sync]
          args:
            - --cluster-name={{ required "sync.clusterName is not set (expected: a name for this Kubernetes cluster)" $sync.clusterName }}
            - --listen=0.0.0.0:7404
            - --namespace={{ $sync.storeNamespace }}
            - --target-namespace={{ coalesce $sync.targetNamespace $sync.watchNamespace .Release.Namespace }}
            {{- with $sync.watchNamespace }}
            - --kube-namespace={{ . }}
            {{- end }}
            {{- with $sync.toKubernetes }}
            - "--to-kubernetes={{ join "," . }}"
            {{- end }}
            {{- with $sync.toIstio }}
            - "--to-istio={{ join "," . }}"
            {{- end }}
            {{- with $sync.configGroups }}
            - "--config-groups={{ join "," . }}"
            {{- end }}
            {{- range $sync.extraArgs }}
            - {{ quote . }}
            {{- end }}
          resources: {{- toYaml $sync.resources | nindent 12 }}
          env:
            {{- include "store.clientEnv" . | nindent 12 }}
            {{- with $sync.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          volumeMounts:
            {{- include "store.clientMounts" . | nindent 12 }}
          ports:
            - {name: http, containerPort: 7404}
          livenessProbe:
            httpGet: {path: /livez, port: http}
            timeoutSeconds: 5
            failureThreshold: 12
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            timeoutSeconds: 5
      volumes:
        {{- include "store.clientVolumes" . | nindent 8 }}
{{- end }}
