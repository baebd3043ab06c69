{{- if include "store.hasMembers" . -}}
{{- $name := include "store.name" . -}}
{{- $selector := include "store.selector" (list . "member") -}}
{{- if lt (int .Values.replicas) (int .Values.initialMembers) -}}
{{- fail (printf "replicas is %v (expected: at least initialMembers, which is %v)" .Values.replicas .Values.initialMembers) -}}
{{- end -}}
{{- if and .Values.restore.file (or (ne (int .Values.replicas) 1) (not .Values.clusterName)) -}}
{{- fail "restore.file needs replicas: 1 and a new clusterName; unset it before you add members" -}}
{{- end -}}
{{- if and .Values.restore.at (or (ne (int .Values.replicas) 1) .Values.restore.file) -}}
{{- fail "restore.at needs replicas: 1 and no restore.file; unset it before you add members" -}}
{{- end -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "store.metadata" (list . "" "member") | nindent 2 }}
  {{- with dig "serviceAccount" "annotations" dict .Values.AsMap }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
# Members use their token only to read the API server's signing keys, which needs no RBAC role.
automountServiceAccountToken: {{ .Values.serviceAccountTokens.enabled }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "store.metadata" (list . "" "member") | nindent 2 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-members
  # The default would wait for the first pod to be ready, which needs a majority.
  podManagementPolicy: Parallel
  minReadySeconds: 5
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      {{- include "store.podMetadata" (list . "member" (dict "podLabels" .Values.podLabels)) | nindent 6 }}
      annotations:
        # Members read their settings only at startup, so a change must restart them.
        checksum/settings: {{ print (include "store.settings" .) (include "store.providers" .) | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "store.pod" . | nindent 6 }}
      serviceAccountName: {{ $name }}
      # SIGTERM transfers leadership. There is no preStop hook, because a pod that stops remains a member.
      terminationGracePeriodSeconds: 30
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      affinity: {{- include "store.memberAffinity" . | nindent 8 }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- $selector | nindent 14 }}
      {{- if or .Values.restore.file .Values.restore.at }}
      initContainers:
        - name: restore
          command:
            - bash
            - -ec
            - |
              cd /var/lib/store
              if [ -e data ]; then echo "the volume has data, so nothing is restored"; exit; fi
              rm -rf restoring
              # With code 9, only a master key is missing. The member reports that until it gets the key.
              {{- if .Values.restore.at }}
              store backup restore --at={{ squote .Values.restore.at }} {{ with .Values.restore.from }}--from={{ . }} {{ end }}{{ with .Values.restore.accessAt }}--access-at={{ squote . }} {{ end }}--set node.data=restoring || [ $? = 9 ]
              {{- else }}
              store snapshot restore /var/backups/store/{{ .Values.restore.file }} {{ with .Values.restore.accessAt }}--access-at={{ squote . }} {{ end }}--node.data=restoring || [ $? = 9 ]
              {{- end }}
              mv restoring data
          {{- include "store.memberContainer" . | nindent 10 }}
            {{- if .Values.restore.file }}
            - {name: backups, mountPath: /var/backups/store, readOnly: true}
            {{- end }}
      {{- end }}
      containers:
        - name: store
          command:
            - bash
            - -ec
            - |
              if [ "${STORE_NODE_NAME##*-}" -ge {{ .Values.initialMembers }} ]; then exec store server --cluster.join=true; fi
              # An empty pod founds a cluster only if all other pods respond that they are empty too.
              if compgen -G '/var/lib/store/data/raft/*/current/raft-meta.conf' > /dev/null; then
                set -- --cluster.founding=never
              else
                read -r witnesses < /var/run/store/config/witnesses
                set -- --cluster.founding={{ dig "cluster" "founding" "all" .Values.settings | squote }} --cluster.founding-witnesses="$witnesses"
              fi
              exec store server --cluster.members={{ include "store.members" . }} "$@"
          {{- include "store.memberContainer" . | nindent 10 }}
          ports:
            - {name: client, containerPort: 7400}
            - {name: raft, containerPort: 7401}
          # An empty member has an hour to receive the state.
          startupProbe:
            httpGet: {path: /startupz, port: client, scheme: HTTPS}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 1200
          livenessProbe:
            httpGet: {path: /livez, port: client, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: client, scheme: HTTPS}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 3
      volumes:
        - name: config
          configMap:
            name: {{ $name }}
        - name: tls
          secret:
            secretName: {{ include "store.tlsSecret" . }}
            defaultMode: 0440
        - name: root
          secret:
            secretName: {{ .Values.root.secretName | default (print $name "-root") | quote }}
            defaultMode: 0440
        {{- with dig "masterKey" "secretName" "" .Values.AsMap }}
        - name: master-key
          secret:
            secretName: {{ . | quote }}
            defaultMode: 0440
        {{- end }}
        - name: login
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {}
        {{- if .Values.restore.file }}
        - name: backups
          persistentVolumeClaim:
            claimName: {{ include "store.backupClaim" . }}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data
      spec:
        {{- include "store.claim" .Values.storage | nindent 8 }}
{{- end }}
