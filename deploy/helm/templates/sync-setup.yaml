{{- /*
A Job that creates the sync's role in Store. It is not a Helm hook, because `helm install --wait` would wait for the sync before it
runs the hook. A Job's pod template is immutable, so the Job's name contains a hash of the template.
*/ -}}
{{- define "store.syncSetupPod" -}}
metadata:
  {{- $values := mergeOverwrite (deepCopy .Values.sync) (.Values.sync.setup | default dict) }}
  {{- include "store.podMetadata" (list . "sync-setup" $values) | nindent 2 }}
spec:
  {{- include "store.pod" . | nindent 2 }}
  serviceAccountName: {{ include "store.name" . }}-sync-setup
  restartPolicy: OnFailure
  {{- with .Values.sync.affinity }}
  affinity: {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: setup
      {{- include "store.container" . | nindent 6 }}
      command:
        - bash
        - -ec
        - |
          store role add kubernetes-sync || [ $? = 5 ] # 5: the role exists
          store role grant kubernetes-sync read,write,manage --kind services
          {{- range .Values.sync.configGroups }}
          {{- $prefix := print . "/" | splitList "*" | first }}
          store role grant kubernetes-sync read,write --kind configuration {{- with $prefix }} --prefix {{ squote . }}{{ end }}
          {{- end }}
          store role grant kubernetes-sync read,write --kind locks kubernetes-sync.{{ .Values.sync.clusterName }}
      resources: {{- toYaml .Values.sync.resources | nindent 8 }}
      env:
        {{- include "store.clientEnv" . | nindent 8 }}
        - {name: STORE_NAMESPACE, value: {{ quote .Values.sync.storeNamespace }}}
        - {name: STORE_TIMEOUT, value: 1m}
      volumeMounts:
        {{- include "store.clientMounts" . | nindent 8 }}
  volumes:
    {{- include "store.clientVolumes" . | nindent 4 }}
{{- end -}}

{{- if and .Values.sync.enabled (include "store.hasMembers" .) -}}
{{- $pod := include "store.syncSetupPod" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "store.metadata" (list . "-sync-setup" "sync-setup") | nindent 2 }}
automountServiceAccountToken: false
---
apiVersion: batch/v1
kind: Job
metadata:
  {{- include "store.metadata" (list . (print "-sync-setup-" (sha256sum $pod | trunc 8)) "sync-setup") | nindent 2 }}
spec:
  # The Job fails until the members are running with the rule for its service account.
  backoffLimit: 1000
  template: {{- $pod | nindent 4 }}
{{- end }}
