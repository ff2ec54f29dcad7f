internal import Primitives

extension TopLevel {
  static let keys = keySupport(
    used: [
      "storage": "Stanza: where the server stores its data. Required.",
      "backend": "An older name of `storage`.",
      "listener": "Stanza: an address on which the server accepts requests. At least one is required.",
      "seal": "Stanza: how the server is unsealed. Default: `shamir`, with unseal keys that people hold.",
      "audit": "Stanza: an audit device.",
      "audit_files": "Stanza: how the server rotates and deletes audit files. Without it, the server does neither.",
      "notifications": "Stanza: where the server reports its problems, and that it has none.",
      "telemetry": "Stanza: metrics and traces.",
      "user_lockout": "Stanza: when failed logins lock a user out.",
      "initialize": "Stanza: lets the server initialise its empty storage and apply its first configuration.",
      "disaster_recovery": "Stanza: what `initialize` looks at first, so that it never replaces a lost cluster.",
      "managed_certificate": "Stanza: lets a pod issue and renew the certificate of its listeners.",
      "service_registration": "Stanza: labels the server's pod, so that Services find the leader.",
      "api_addr":
        "The server's URL for clients. Default: the address of the first listener. Variable: `VAULT_API_ADDR`.",
      "advertise_addr": "An older name of `api_addr`.",
      "redirect_addr": "An older name of `api_addr`.",
      "cluster_addr": """
      The URL at which the other nodes reach this one. `https://` can be left out. Default: the listener's port plus \
      1. Variable: `VAULT_CLUSTER_ADDR`.
      """,
      "cluster_name": "The name that the API shows for the cluster. Default: a generated one.",
      "disable_clustering":
        "The node can neither begin nor join a cluster. Not with `storage \"raft\"`. Default: `false`.",
      "pid_file": "A file for the process ID.",
      "log_level": "`trace`, `debug`, `info`, `warn` or `error`. Default: `info`. Variable: `VAULT_LOG_LEVEL`.",
      "log_format": "`standard` or `json`. Default: `standard`. Variable: `VAULT_LOG_FORMAT`.",
      "log_file": "Also writes the log to this file, or to `vault.log` in this folder.",
      "log_rotate_bytes": "The size at which a new log file begins. Default: no limit.",
      "log_rotate_duration": "The age at which a new log file begins. Default: 24h.",
      "log_rotate_max_files": "How many old log files to keep. -1 keeps none. Default: 0, which keeps all.",
      "log_requests_level": "Logs completed requests at this level. Default: they are not logged.",
      "default_lease_ttl": "The default TTL of tokens and leases. Default: 768h (32 days).",
      "max_lease_ttl": "The maximum TTL of tokens and leases. Default: 768h (32 days).",
      "default_max_request_duration":
        "The timeout of requests for listeners without `max_request_duration`. Default: 90s.",
      "max_in_flight_request_size": """
      How many bytes of request bodies above 64 KiB the server reads and processes at a time. Bodies above three \
      eighths of this run beside them, one at a time. Default: 16 MiB.
      """,
      "max_outbound_requests": "How many requests can wait for other systems at the same time. Default: 256.",
      "disable_mlock": """
      With `true`, the server does not lock its memory. With `false`, it refuses to start if it cannot. Default: it \
      locks the memory if the system allows it. Variable: `VAULT_DISABLE_MLOCK`.
      """,
      "raw_storage_endpoint": "Enables `sys/raw`. Default: `false`.",
      "pki_auto_tidy": "New PKI mounts remove their expired certificates regularly. Default: `false`.",
      "verify_credentials":
        "Probes the systems of mounts hourly, and tries the passwords of static roles daily. Default: `true`.",
      "introspection_endpoint": "Enables `sys/internal/inspect`. Default: `false`.",
      "disable_printable_check": "Accepts paths with unprintable characters. Default: `false`.",
      "allow_audit_log_prefixing": "Allows the `prefix` option of audit devices. Default: `false`.",
      "unsafe_allow_api_audit_creation": "With `false`, only `audit` stanzas enable audit devices. Default: `true`.",
      "enable_response_header_hostname": "Sends the `X-Vault-Hostname` header. Default: `false`.",
      "enable_response_header_raft_node_id": "Sends the `X-Vault-Raft-Node-ID` header. Default: `false`.",
      "enable_unauthenticated_access": "A list with `generate-root`, `rekey` or both: these operations need no token.",
      "max_namespaces": "How many namespaces the server can have. Default: 20000.",
      "max_namespace_depth": "How deeply namespaces can be nested. Default: 16.",
      "max_namespace_mounts": "How many mounts each namespace below the root can have. Default: 1000.",
      "namespace_allowed_networks":
        "The CIDR blocks that mounts outside the root namespace may call; by default all. Loopback, link-local and "
        + "metadata addresses count only with a block of their own, such as `127.0.0.0/8`.",
      "plugin_directory": """
      The folder with the programs of plugins. No data, audit, snapshot or log file may lie in it. Default: none, so \
      no plugin can run.
      """,
      "plugin_tmpdir": """
      Where each plugin gets a private folder for its sockets and temporary files. The path has at most 65 bytes. \
      Default: `TMPDIR`, or `/tmp`. Variable: `VAULT_PLUGIN_TMPDIR`.
      """,
      "plugin_readable_paths": """
      A list of further files and folders that all plugins can read, and in which they can connect to Unix sockets. \
      If one overlaps the server's keys, data, logs or configuration, no plugin starts. For a file that gets \
      replaced, such as a pod's token, name its folder.
      """,
      "plugin_allow_without_landlock": """
      Runs plugins even if the kernel lacks Landlock. They can then read and change the server's keys and data. \
      Default: `false`.
      """,
      "plugin_file_uid": "The ID of the user who must own `plugin_directory` and each program. Default: any user.",
      "plugin_file_permissions":
        "The most that the mode of `plugin_directory` and of each program may allow, such as `\"0750\"`. Default: any.",
      "ui": """
      `false` turns the web UI off, and with it the login page of the OIDC provider. Default: `true`. \
      Variable: `VAULT_UI`.
      """,
    ],
    withoutEffect: [
      ("the cache is small and always consistent", ["disable_cache", "cache_size"]),
      ("seals wrap only the root key", ["disable_sealwrap"]),
      (
        "downloads of plugins are not supported: copy their programs into plugin_directory",
        ["plugin_auto_download", "plugin_download_behavior"]
      ),
      ("register plugins with \"coffer plugin register\"", ["plugin_auto_register"]),
      (
        "Coffer does not have this feature",
        [
          "disable_indexing", "disable_performance_standby", "disable_standby_reads", "imprecise_lease_role_tracking",
          "detect_deadlocks", "experiments", "sentinel", "license", "license_path", "entropy", "replication",
          "hcp_link", "reporting", "request_limiter", "kms_library", "cloud", "administrative_namespace_path",
        ]
      ),
      ("failed revocations are always retried", ["remove_irrevocable_lease_after"]),
      (
        "policies decide about this, or it is never allowed",
        ["unsafe_cross_namespace_identity", "allow_unauthenticated_workflows", "unsafe_relative_paths"]
      ),
    ],
    unsupported: [
      ("there is only one storage", ["ha_storage", "ha_backend"]),
      ("the message has the equivalent `coffer plugin register` command", ["plugin"]),
    ])

  static let telemetryKeys = keySupport(
    used: [
      "prometheus_retention_time": "0 disables the Prometheus format. Other values have no effect. Default: 24h.",
      "disable_hostname": "Changes nothing: metrics never contain the host name.",
      "metrics_prefix": "The first part of the names of all metrics. Default: `vault`.",
      "filter_default": "Whether to show metrics that no `prefix_filter` matches. Default: `true`.",
      "prefix_filter": "Names to show and to hide, such as `[\"+vault.token\", \"-vault.expire\"]`.",
      "otlp_endpoint": "The URL of an OpenTelemetry collector for traces. Default: `OTEL_EXPORTER_OTLP_ENDPOINT`.",
    ],
    withoutEffect: [
      (
        "metrics are available only at sys/metrics",
        [
          "statsite_address", "statsd_address", "dogstatsd_addr", "dogstatsd_tags", "circonus_api_token",
          "circonus_api_app", "circonus_api_url", "circonus_submission_interval", "circonus_submission_url",
          "circonus_check_id", "circonus_check_force_metric_activation", "circonus_check_instance_id",
          "circonus_check_search_tag", "circonus_check_display_name", "circonus_check_tags", "circonus_broker_id",
          "circonus_broker_select_tag", "stackdriver_project_id", "stackdriver_location", "stackdriver_namespace",
          "stackdriver_debug_logs",
        ]
      ),
      ("metrics do not contain the host name", ["enable_hostname_label"]),
      (
        "gauges are computed on request, and their number is limited",
        [
          "usage_gauge_period", "maximum_gauge_cardinality", "lease_metrics_epsilon", "num_lease_metrics_buckets",
          "add_lease_metrics_namespace_labels",
        ]
      ),
      (
        "there are no rollbacks per mount",
        ["add_mount_point_rollback_metrics", "rollback_metrics_include_mount_point"]
      ),
    ])

  static let registrationKeys = keySupport(
    used: [
      "namespace": "The namespace of the pod. Default: the server's own. Variable: `VAULT_K8S_NAMESPACE`.",
      "pod_name": "The name of the pod. Default: the server's own. Variable: `VAULT_K8S_POD_NAME`.",
    ])

  static let lockoutKeys = keySupport(
    used: [
      "lockout_threshold": "The number of failed logins that locks a user out. 0 locks at the first one. Default: 5.",
      "lockout_duration": "How long the user stays locked out. 0 locks nobody. Default: 15m.",
      "lockout_counter_reset": "After this time without a failed login, the count restarts at zero. Default: 15m.",
      "disable_lockout": "Locks nobody out. Default: `false`. Variable: `VAULT_DISABLE_USER_LOCKOUT`.",
    ])
}
