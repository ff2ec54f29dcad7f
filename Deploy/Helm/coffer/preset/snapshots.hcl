{{- with .Values.preset.snapshots -}}
snapshot_schedule "preset" {
  schedule      = {{ quote .schedule }}
  retain        = {{ .retain }}
  storage_type  = "aws-s3"
  path_prefix   = {{ include "coffer.preset.snapshotFolder" $ | quote }}
  aws_s3_bucket = {{ quote .bucket }}
  aws_s3_region = {{ quote .region }}
  {{- if ne (toString .followChanges) "false" }}

  follow_changes           = true
  follow_changes_if_locked = {{ .followChangesIfLocked | default false }}
  {{- range $name, $limit := .limits }}
  {{ $name }} = {{ int64 $limit }}
  {{- end }}
  {{- end }}
  {{- with .endpoint }}

  aws_s3_endpoint         = {{ quote . }}
  aws_s3_force_path_style = true
  {{- end }}
  {{- if .secretName }}

  aws_access_key_id     = "${env.SNAPSHOTS_ACCESS_KEY_ID}"
  aws_secret_access_key = "${env.SNAPSHOTS_SECRET_ACCESS_KEY}"
  {{- with .secretVersion }}
  version               = {{ . }}
  {{- end }}
  {{- end }}
}
{{- end }}
