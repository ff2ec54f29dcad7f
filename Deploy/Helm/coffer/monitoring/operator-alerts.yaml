# Alert rules of Prometheus for the operator (coffer kubernetes operator). With the Prometheus Operator, put `groups`
# into the `spec` of a PrometheusRule. runbooks.md explains what to do.
groups:
  - name: coffer-operator
    rules:
      - alert: SecretOutOfSync
        expr: vault_operator_out_of_sync_seconds > 600
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.kind }} {{ $labels.object_namespace }}/{{ $labels.name }} has been out of sync for ten minutes"
          description: "Its workloads go on with the last data. `kubectl describe` shows the reason in its conditions and Events."
          runbook: "docs/operate/runbooks.md#a-secret-out-of-sync"
      - alert: SecretServerUnavailable
        expr: vault_operator_servers_unavailable > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "A server with secrets is sealed or does not respond"
          description: "The operator's log names its address. The resources of this server are in sync again seconds after it returns."
          runbook: "docs/operate/runbooks.md#a-server-that-the-operator-cannot-reach"
      - alert: SecretWatchDown
        expr: vault_operator_watches_down > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The operator polls, because a watch on Coffer does not start"
          description: "Changes take up to a minute. Look for a proxy that buffers streams, or a policy that denies them."
          runbook: "docs/operate/runbooks.md#a-watch-that-is-down"
      - alert: SecretDrift
        expr: increase(vault_operator_drift_repaired[1h]) > 3
        labels: {severity: warning}
        annotations:
          summary: "Somebody keeps changing a Secret that the operator delivers"
          description: "The operator restores it each time. Look for a second tool that writes the same Secret, or change the source."
          runbook: "docs/operate/runbooks.md#a-secret-that-keeps-changing"
      - alert: SecretOperatorAbsent
        expr: absent(vault_operator_sync)
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "The operator does not run, so changed secrets do not arrive"
          description: "Look at the pods of the Deployment coffer-operator."
          runbook: "docs/operate/runbooks.md#a-missing-operator"
