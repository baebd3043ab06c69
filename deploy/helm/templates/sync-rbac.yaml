{{- if .Values.sync.enabled -}}
{{- $sync := .Values.sync -}}
{{- $account := print (include "store.name" .) "-sync" -}}
{{- /* The roles may be outside the release's namespace, so their names include it. */ -}}
{{- $role := printf "%s.%s" $account .Release.Namespace -}}
{{- $kind := ternary "ClusterRole" "Role" (empty $sync.watchNamespace) -}}
{{- $target := coalesce $sync.targetNamespace $sync.watchNamespace .Release.Namespace -}}
{{- $labels := include "store.labels" (list . "sync") -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "store.metadata" (list . "-sync" "sync") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata:
  name: {{ $role }}.watch
  {{- with $sync.watchNamespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels: {{- $labels | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [services], verbs: [list, watch]}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [list, watch]}
  - {apiGroups: [""], resources: [events], verbs: [create]}
  {{- if $sync.configGroups }}
  - {apiGroups: [""], resources: [configmaps], verbs: [get, list, watch, update]}
  {{- end }}
  {{- if $sync.watchPods }}
  - {apiGroups: [""], resources: [pods], verbs: [list, watch]}
  {{- end }}
  {{- if $sync.watchIngresses }}
  - {apiGroups: [networking.k8s.io], resources: [ingresses], verbs: [list, watch]}
  {{- end }}
{{- if $sync.watchNodes }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}.nodes
  labels: {{- $labels | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}.nodes
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $role }}.nodes}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $role }}.watch
  {{- with $sync.watchNamespace }}
  namespace: {{ quote . }}
  {{- end }}
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $role }}.watch}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $role }}.export
  namespace: {{ quote $target }}
  labels: {{- $labels | nindent 4 }}
rules:
  {{- /* Without toKubernetes, the sync only removes its earlier exports. */}}
  {{- $verbs := ternary "[get, list, watch, delete]" "[get, list, watch, create, update, delete]" (empty $sync.toKubernetes) }}
  - {apiGroups: [""], resources: [services], verbs: {{ $verbs }}}
  - {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: {{ $verbs }}}
  {{- if $sync.toIstio }}
  - {apiGroups: [networking.istio.io], resources: [serviceentries], verbs: [get, list, watch, create, update, delete]}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $role }}.export
  namespace: {{ quote $target }}
  labels: {{- $labels | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $role }}.export}
subjects:
  - {kind: ServiceAccount, name: {{ $account }}, namespace: {{ quote .Release.Namespace }}}
{{- end }}
