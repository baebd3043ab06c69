{{- if .Values.backup.enabled -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "store.metadata" (list . "-backup" "backup") | nindent 2 }}
automountServiceAccountToken: false
{{- if not .Values.backup.claimName }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "store.metadata" (list . "-backup" "backup") | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  {{- include "store.claim" .Values.backup.storage | nindent 2 }}
{{- end }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "store.metadata" (list . "-backup" "backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A pod that never starts would otherwise block all later backups.
      activeDeadlineSeconds: 21600
      template:
        metadata:
          {{- include "store.podMetadata" (list . "backup" .Values.backup) | nindent 10 }}
        spec:
          {{- include "store.pod" . | nindent 10 }}
          serviceAccountName: {{ include "store.name" . }}-backup
          restartPolicy: Never
          {{- with .Values.backup.affinity }}
          affinity: {{- toYaml . | nindent 12 }}
          {{- end }}
          containers:
            - name: backup
              {{- include "store.container" . | nindent 14 }}
              # It unpacks each backup into the volume at /tmp to verify it, and counts only verified backups.
              command: [store-backup, /var/backups/store]
              resources: {{- toYaml .Values.backup.resources | nindent 16 }}
              env:
                {{- include "store.clientEnv" . | nindent 16 }}
                - {name: STORE_TIMEOUT, value: 30s}
                - {name: STORE_BACKUP_KEEP, value: {{ quote .Values.backup.keep }}}
                {{- with .Values.backup.extraEnv }}
                {{- toYaml . | nindent 16 }}
                {{- end }}
              volumeMounts:
                {{- include "store.clientMounts" . | nindent 16 }}
                - {name: backups, mountPath: /var/backups/store}
          volumes:
            {{- include "store.clientVolumes" . | nindent 12 }}
            - name: backups
              persistentVolumeClaim:
                claimName: {{ include "store.backupClaim" . }}
{{- end }}
