{{/* `zone` or `machine`. */}}
{{- define "madang.zoneFrom" -}}
{{- $placement := .Values.placement -}}
{{- if ne $placement.zoneFrom "auto" }}{{ $placement.zoneFrom }}
{{- else if and (semverCompare ">=1.35.0-0" .Capabilities.KubeVersion.Version) (not $placement.shareMachines) }}zone
{{- else }}machine
{{- end }}
{{- end }}

{{/*
The machines that the nodes' selector and tolerations allow, as JSON: their `names`, their `zones`, and in `shortage` why
the nodes do not fit. It is {} if the machines are not known, as with `helm template`.
*/}}
{{- define "madang.machines" -}}
{{- $nodes := .Values.nodes }}
{{- $placement := .Values.placement }}
{{- $found := dict }}
{{- with and $placement.check (lookup "v1" "Node" "" "") }}
  {{- $names := list }}
  {{- $zones := list }}
  {{- range .items }}
    {{- $labels := .metadata.labels | default dict }}
    {{- $zone := get $labels "topology.kubernetes.io/zone" }}
    {{- $fits := and (not .spec.unschedulable) (or $zone (not $placement.requireZones)) }}
    {{- range $key, $value := $nodes.nodeSelector }}
      {{- $fits = and $fits (hasKey $labels $key) (eq (get $labels $key) $value) }}
    {{- end }}
    {{- range $taint := .spec.taints }}
      {{- $tolerated := eq .effect "PreferNoSchedule" }}
      {{- range $nodes.tolerations }}
        {{- $applies := and (eq (.key | default $taint.key) $taint.key) (eq (.effect | default $taint.effect) $taint.effect) }}
        {{- $matches := or (eq (get . "operator") "Exists") (eq (get . "value") (get $taint "value")) }}
        {{- $tolerated = or $tolerated (and $applies $matches) }}
      {{- end }}
      {{- $fits = and $fits $tolerated }}
    {{- end }}
    {{- if $fits }}
      {{- $names = append $names .metadata.name }}
      {{- $zones = append $zones $zone }}
    {{- end }}
  {{- end }}
  {{- $distinct := $zones | compact | uniq }}
  {{- /* In an even spread, no zone has more than one node more than the smallest. */}}
  {{- $sizes := list }}
  {{- $smallest := lt (len $distinct) 3 | ternary 0 (len $names) }}
  {{- range $distinct }}
    {{- $sizes = append $sizes (sub (len $zones) (len (without $zones .))) }}
    {{- $smallest = min $smallest (last $sizes) }}
  {{- end }}
  {{- $even := 0 }}
  {{- range $sizes }}{{ $even = add $even (min . (add1 $smallest)) }}{{ end }}
  {{- $replicas := int $nodes.replicas }}
  {{- $shortage := "" }}
  {{- if and $placement.requireZones (gt $replicas $even) (or (not $placement.shareMachines) (not $smallest)) }}
    {{- $shortage = printf "%d nodes cannot be spread evenly over three zones: the machines are in %v. Add machines, or set placement.requireZones=false." $replicas $zones }}
  {{- else if and (gt $replicas (len $names)) (not $placement.shareMachines) }}
    {{- $shortage = printf "%d nodes need a machine each, but only %d can take one. The loss of a shared machine can be the loss of the majority. Add machines, or accept that with placement.shareMachines=true." $replicas (len $names) }}
  {{- end }}
  {{- $found = dict "names" $names "zones" $distinct "shortage" $shortage }}
{{- end }}
{{- toJson $found }}
{{- end }}
