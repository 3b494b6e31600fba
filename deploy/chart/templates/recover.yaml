{{- $name := .Release.Name }}
{{- $recovery := .Values.recovery }}
{{- if $recovery.claim }}
{{- /* `lookup` finds nothing in `helm template`. */}}
{{- if lookup "batch/v1" "Job" .Release.Namespace "" }}
  {{- fail "recovery.claim is only for `helm template`: in a release, a rollback would run the Job again. See docs/operating/kubernetes.md." }}
{{- end }}
{{- if not (regexMatch (printf "^data-%s-[012]$" $name) $recovery.claim) }}
  {{- fail (printf "recovery.claim must be data-%s-0, -1 or -2: three empty seeds would form a cluster of their own. Name further claims in recovery.otherClaims." $name) }}
{{- end }}
{{- $part := .Values.nodes }}
{{- $args := list "recover" $recovery.folder }}
{{- $volumes := list (dict "name" "data" "persistentVolumeClaim" (dict "claimName" $recovery.claim)) }}
{{- $mounts := dict "data" "/var/lib/madang" }}
{{- if $recovery.fromBackup }}
  {{- $part = merge (pick $part "nodeSelector" "tolerations" "resources") (pick .Values.backup "settings" "env" "volumes" "volumeMounts") }}
  {{- $args = list "restore" (include "madang.backupFolder" .) }}
{{- else }}
  {{- range without $recovery.otherClaims $recovery.claim | uniq }}
    {{- $volumes = append $volumes (dict "name" . "persistentVolumeClaim" (dict "claimName" .)) }}
    {{- $mounts = set $mounts . (print "/mnt/" .) }}
    {{- $args = append $args (print "/mnt/" .) }}
  {{- end }}
{{- end }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-recover
  labels: { app: {{ $name }} }
spec:
  # A failure needs a person. The log names the folder with the old data: give that to the next try.
  backoffLimit: 0
  template:
    metadata:
      # Not the label of the nodes: the services would send clients here.
      labels: { app: {{ $name }}-recover }
    spec:
      restartPolicy: Never
      {{- include "madang.pod" (dict "root" . "part" $part "volumes" $volumes) | nindent 6 }}
      containers:
        - name: recover
          args: {{ concat $args (list "--set-aside") $recovery.flags | toJson }}
          # The printed commands ask the Job for its claim, so they stay right if you edit it. Kubernetes reads $$ as $.
          command:
            - sh
            - -c
            - |
              madang "$@"
              code=$?
              case $code in
                0) echo 'The new cluster is written, and nothing is missing.' ;;
                3) echo 'The new cluster is written, but data is or may be missing. Delete no claim until you have a snapshot of it.' ;;
                *) echo 'Delete no claim.'; exit $code ;;
              esac
              cat <<'END'
              The other nodes must start with empty claims. These commands delete theirs:
                kept=$$(kubectl -n $(POD_NAMESPACE) get job {{ $name }}-recover -o 'jsonpath={.spec.template.spec.volumes[?(@.name=="data")]..claimName}') &&
                kubectl -n $(POD_NAMESPACE) delete job {{ $name }}-recover &&
                kubectl -n $(POD_NAMESPACE) delete pvc -l app={{ $name }} --field-selector 'metadata.name!='"${kept:?}"
              END
              exit $code
            - madang
          {{- include "madang.container" (dict "root" . "part" $part "mounts" $mounts) | nindent 10 }}
            - name: POD_NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            {{- if $recovery.fromBackup }}
            {{- include "madang.backupKeys" . | nindent 12 }}
            {{- else }}
            {{- include "madang.nodeEnv" . | nindent 12 }}
            {{- end }}
{{- end }}
