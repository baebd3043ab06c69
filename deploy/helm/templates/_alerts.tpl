{{/*
The groups of a rule file, with every metric limited to one job in the release's namespace. A series without the label "namespace"
matches too, because only the Prometheus Operator always adds it. Takes (list $ FILE JOB).
*/}}
{{- define "store.alerts" -}}
{{- $file := index . 1 -}}
{{- $namespace := (first .).Release.Namespace -}}
{{- $scope := printf `job=%q,namespace=~"%s|"` (last .) $namespace -}}
{{- $groups := ((first .).Files.Get (print "files/" $file) | fromYaml).groups -}}
{{- if not $groups -}}
{{- fail (printf "files/%s has no rules (expected: a symbolic link to deploy/prometheus/%s, or a copy of that file)" $file $file) -}}
{{- end -}}
{{- range $groups -}}
  {{- range .rules -}}
    {{- $unscoped := regexReplaceAll `\{job="[a-z-]+"\}` .expr "" -}}
    {{- $scoped := regexReplaceAll `\b(up|store_\w+)\b` $unscoped (printf "${1}{%s}" $scope) -}}
    {{- /* store_namespace is a label, not a metric. */ -}}
    {{- $_ := set . "expr" ($scoped | replace (printf "store_namespace{%s}" $scope) "store_namespace" | replace "}{" ",") -}}
    {{- $_ := set .labels "namespace" $namespace -}}
  {{- end -}}
{{- end -}}
{{- toYaml $groups -}}
{{- end -}}
