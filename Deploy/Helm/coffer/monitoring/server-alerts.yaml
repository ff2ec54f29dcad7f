# Alert rules of Prometheus for the server and the agent. operator-alerts.yaml has those for the Kubernetes operator.
# With the Prometheus Operator, put `groups` into the `spec` of a PrometheusRule. Every node must be scraped, also
# standbys and sealed nodes: use a listener with `telemetry { metrics_only = true }`, and the job name `coffer`.
#
# severity `page` wakes somebody up, `ticket` can wait until the morning. runbooks.md explains what to do.
groups:
  - name: coffer-server-page
    rules:
      - alert: CofferWithoutLeader
        expr: sum by (job) (vault_core_active{job="coffer"}) != 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} nodes are active instead of one"
          runbook: "docs/operate/runbooks.md#lost-quorum"
      - alert: CofferSealed
        expr: vault_core_unsealed{job="coffer"} == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is sealed"
          runbook: "docs/operate/runbooks.md#a-sealed-server"
      - alert: CofferDown
        expr: up{job="coffer"} == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          runbook: "docs/operate/runbooks.md#a-sealed-server"
      - alert: CofferAbsent
        # A pod without an address is no target, so `up` is missing, too.
        expr: absent(vault_core_unsealed{job="coffer"})
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "No server sends metrics"
          runbook: "docs/operate/runbooks.md#a-sealed-server"
      - alert: CofferRefusesRequests
        expr: vault_core_problem{job="coffer",kind=~"volume_read_only|no_leader|not_initialized|audit_blocked|certificate_expired|lease_quota_full|connection_failed|role_failing|plugin_failing|operator_silent|credential_outdated|credential_unverified"} == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} has the problem {{ $labels.kind }}"
          runbook: "docs/operate/runbooks.md#other-problems"
      - alert: CofferHasASecondCluster
        expr: vault_core_problem{job="coffer",kind="second_cluster"} == 1
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} is paused, because its cluster has a second server"
          runbook: "docs/operate/runbooks.md#two-servers-of-one-cluster"
      - alert: CofferNodeFails
        expr: vault_core_problem{job="coffer",kind=~"stopped|stalled|damaged"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} cannot serve: {{ $labels.kind }}"
          runbook: "docs/operate/runbooks.md#a-failing-node"
      - alert: CofferDataVolumeIsFull
        expr: vault_core_problem{job="coffer",kind="volume_full"} == 1
        for: 1m
        labels: {severity: page}
        annotations:
          summary: "The data volume of {{ $labels.instance }} is full"
          runbook: "docs/operate/runbooks.md#a-full-data-volume"
      - alert: CofferAuditFails
        expr: increase(vault_audit_log_request_failure{job="coffer"}[5m]) + increase(vault_audit_log_response_failure{job="coffer"}[5m]) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $labels.instance }} refuses requests because it cannot record them"
          runbook: "docs/operate/runbooks.md#a-blocked-audit-device"
      - alert: CofferAuditDeviceFails
        expr: vault_audit_device_failing{job="coffer"} == 1
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "The audit device {{ $labels.device }} on {{ $labels.instance }} loses entries"
          runbook: "docs/operate/runbooks.md#a-blocked-audit-device"
      - alert: CofferAuditVolumeFillsUp
        expr: vault_audit_device_seconds_until_full{job="coffer"} < 86400
        for: 10m
        labels: {severity: page}
        annotations:
          summary: "The volume of the audit device {{ $labels.device }} on {{ $labels.instance }} is full within a day"
          runbook: "docs/operate/runbooks.md#a-blocked-audit-device"
      - alert: CofferEmergencyAccessUsed
        expr: increase(vault_core_emergency_access_used{job="coffer"}[10m]) > 0
        labels: {severity: page}
        annotations:
          summary: "Somebody has logged in with an emergency access"
          description: "`coffer emergency list` shows which one. If nobody on call did it, revoke the token."
          runbook: "docs/operate/runbooks.md#emergency-access-was-used"
      - alert: CofferSnapshotMissingForTwoDays
        expr: vault_autosnapshots_last_success_age{job="coffer"} > 180000
        labels: {severity: page}
        annotations:
          summary: "The last good snapshot is {{ $value | humanizeDuration }} old"
          runbook: "docs/operate/runbooks.md#a-missing-snapshot"
  - name: coffer-server-ticket
    rules:
      - alert: CofferHasAProblem
        # All kinds that no other rule covers, also those of later versions.
        expr: vault_core_problem{job="coffer",kind!~"second_cluster|stopped|stalled|damaged|volume_full|volume_low|clock|sealed|audit_failing|leases_irrevocable|issuer_expiring|secrets_overdue|volume_read_only|no_leader|not_initialized|audit_blocked|certificate_expired|lease_quota_full|connection_failed|role_failing|plugin_failing|operator_silent|credential_outdated|credential_unverified"} == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} has the problem {{ $labels.kind }}"
          runbook: "docs/operate/runbooks.md#other-problems"
      - alert: CofferCannotLoseANode
        expr: vault_autopilot_failure_tolerance{job="coffer"} == 0 and on (instance) vault_raft_peers{job="coffer"} > 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The cluster stops if one more node fails"
          runbook: "docs/operate/runbooks.md#lost-quorum"
      - alert: CofferDataVolumeFillsUp
        expr: vault_core_problem{job="coffer",kind="volume_low"} == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The data volume of {{ $labels.instance }} is nearly full"
          runbook: "docs/operate/runbooks.md#a-full-data-volume"
      - alert: CofferClockIsWrong
        expr: vault_core_problem{job="coffer",kind="clock"} == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: "The clock of {{ $labels.instance }} is wrong"
          runbook: "docs/operate/runbooks.md#a-wrong-clock"
      - alert: CofferSnapshotMissing
        expr: vault_autosnapshots_last_success_age{job="coffer"} > 93600
        labels: {severity: ticket}
        annotations:
          summary: "The last good snapshot is {{ $value | humanizeDuration }} old"
          runbook: "docs/operate/runbooks.md#a-missing-snapshot"
      - alert: CofferCertificateExpires
        expr: vault_http_certificate_expiry{job="coffer"} - time() < 7 * 86400
        labels: {severity: ticket}
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          description: "Renew its files. The server loads them within 30 seconds."
          runbook: "docs/operate/runbooks.md#an-expiring-certificate"
      - alert: CofferSealUnreachable
        expr: vault_seal_unreachable_time{job="coffer"} > 600000
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} cannot reach its seal, so it would stay sealed after a restart"
          runbook: "docs/operate/runbooks.md#a-lost-kms-key"
      - alert: CofferLeasesCannotBeRevoked
        expr: vault_expire_num_irrevocable_leases{job="coffer"} > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} secrets still work, although their time is over"
          runbook: "docs/operate/runbooks.md#too-many-leases"
      - alert: CofferLeasesDoubled
        expr: vault_expire_num_leases{job="coffer"} > 1000 and vault_expire_num_leases{job="coffer"} > 2 * (vault_expire_num_leases{job="coffer"} offset 1d)
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The number of leases has doubled within a day to {{ $value }}"
          runbook: "docs/operate/runbooks.md#too-many-leases"
      - alert: CofferSlowDisk
        # The quantile keeps its value while nothing is written.
        expr: vault_raft_fsync{job="coffer",quantile="0.99"} > 100 and on (job, instance) increase(vault_raft_fsync_count{job="coffer"}[10m]) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "One of a hundred writes to the disk takes more than {{ $value | humanize }} ms on {{ $labels.instance }}"
          runbook: "docs/operate/runbooks.md#a-slow-disk"
      - alert: CofferMemory
        expr: process_resident_memory_bytes{job="coffer"} / vault_runtime_memory_limit_bytes{job="coffer"} > 0.8
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its memory limit"
          runbook: "docs/operate/runbooks.md#growing-memory"
      - alert: CofferSecretsOverdue
        expr: sum by (mount_point) (vault_secret_kv_overdue{job="coffer"}) > 0
        for: 1d
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} secrets in {{ $labels.mount_point }} are overdue for rotation"
          description: "`coffer kv stale` lists them with their owners."
          runbook: "docs/operate/runbooks.md#overdue-secrets"
      - alert: CofferIssuerExpires
        expr: sum by (mount_point) (vault_secret_pki_expiring_issuers{job="coffer"}) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "{{ $value }} issuers in {{ $labels.mount_point }} need a successor"
          runbook: "docs/operate/runbooks.md#an-expiring-issuer"
  - name: coffer-agent
    rules:
      - alert: CofferAgentProxyFails
        expr: increase(vault_proxy_error[10m]) > 10
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: "The agent at {{ $labels.instance }} cannot reach the server"
          description: "Its log shows the reason. Programs go on with cached secrets until these expire."
          runbook: "docs/operate/runbooks.md#an-agent-cannot-reach-the-server"
