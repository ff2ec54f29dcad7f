internal import Primitives

extension ListenerReader {
  private static let commonKeys: StringMap<String> = [
    "address": "Host and port, or the path of a Unix socket. Default: `127.0.0.1:8200`.",
    "tls_disable": "Serves HTTP without TLS. Default: `false`; `true` for a Unix socket without a certificate.",
    "tls_cert_file": "The certificate in PEM. Required for TCP, unless `tls_disable` is set.",
    "tls_key_file": "The certificate's private key in PEM.",
    "tls_min_version": "The oldest version of TLS, from `tls10` to `tls13`. Default: `tls12`.",
    "tls_max_version": "The newest version of TLS, from `tls10` to `tls13`. Default: `tls13`.",
    "tls_cipher_suites": """
    Names from the IANA registry, or those of Go. Suites with RC4 or 3DES are left out, with a warning. Default: \
    AES and ChaCha20 with ECDHE.
    """,
    "tls_client_ca_file": "The CA for certificates of clients.",
    "tls_require_and_verify_client_cert": "Refuses clients without a valid certificate. Default: `false`.",
    "tls_disable_client_certs": "Does not request certificates of clients. Default: `false`.",
    "http_read_header_timeout": "The time until the header of a request is complete. Default: 10s.",
    "http_read_timeout": "The time until the whole request has arrived. Default: 30s.",
    "http_write_timeout": "The time until the client has received 64 KiB of the response. Default: 30s.",
    "http_idle_timeout": "The time between two requests of a connection. Default: 5m.",
    "max_request_size":
      "The size of a request's body in bytes, except for a snapshot to restore. -1 means no limit. Default: 32 MiB.",
    "max_request_duration": """
    The time from the first byte of a request to its response. After it, the client gets status 503, and the message \
    says whether the request may still take effect. Default: `default_max_request_duration`.
    """,
    "max_token_header_size":
      "The size of the header with the token in bytes. -1 means no limit of its own. Default: 8192.",
    "max_json_depth": "Nested objects and arrays in a JSON body. Default and maximum: 300.",
    "max_json_string_value_length": "The bytes of a string in a JSON body. Default: 1 MiB.",
    "max_json_object_entry_count": "The members of an object in a JSON body. Default: 10000.",
    "max_json_array_element_count": "The elements of an array in a JSON body. Default: 10000.",
    "max_json_token": "All values and names in a JSON body together. Default: 500000.",
    "require_request_header": "Refuses requests without the `X-Vault-Request: true` header. Default: `false`.",
    "x_forwarded_for_authorized_addrs":
      "Addresses and CIDR blocks of trusted reverse proxies. Without it, `X-Forwarded-For` is ignored.",
    "x_forwarded_for_hop_skips": "How many addresses to skip, from the end of `X-Forwarded-For`. Default: 0.",
    "x_forwarded_for_reject_not_present": "Refuses requests without `X-Forwarded-For`. Default: `true`.",
    "x_forwarded_for_reject_not_authorized":
      "Refuses requests with `X-Forwarded-For` from other addresses. Default: `true`.",
    "x_forwarded_for_client_cert_header": "The header in which the trusted proxies send the client's certificate.",
    "x_forwarded_for_client_cert_header_decoders":
      "The encodings of that header, in the order of decoding: `URL`, `BASE64`, `DER`. Default: `BASE64`.",
    "custom_response_headers": "Headers for responses, by status: `\"default\"`, `\"2xx\"` or `\"404\"`.",
    "telemetry": "Stanza: who gets metrics from this listener.",
    "profiling": "Stanza: who gets profiles and the running requests from this listener.",
    "inflight_requests_logging": "Stanza: another place to allow `sys/in-flight-req` without a token.",
    "redact_addresses": "Hides the addresses of nodes from clients without a valid token. Default: `false`.",
    "redact_cluster_name": "Hides the cluster's name from clients without a valid token. Default: `false`.",
    "redact_version": "Hides the version from clients without a valid token. Default: `false`.",
    "disable_replication_status_endpoints": "Disables the replication status. Default: `false`.",
    "disable_unauthed_generate_root_endpoints": "Requires a token for `sys/generate-root`. Default: `false`.",
    "disable_unauthed_rekey_endpoints":
      "Can only be `true`. To rekey without a token, use `enable_unauthenticated_access`.",
    "role": "Can only be `default`. For a listener with only metrics, use `metrics_only` in `telemetry`.",
    "public_pki_only": """
    Serves only the paths of PKI mounts that need no token: issuers, certificates, CRLs, OCSP and ACME. Other \
    paths, lists and requests with a query get 404. A sealed node, or a standby that serves no reads, responds \
    with 503. Default: `false`.
    """,
  ]
  private static let commonWithoutEffect = [
    ("use x_forwarded_for_client_cert_header_decoders", ["x_forwarded_for_client_cert_decoders"]),
    ("it is only a description", ["purpose"]),
    ("there is no request limiter", ["disable_request_limiter"]),
    (
      "use sys/config/cors to configure cross-origin access",
      ["cors_enabled", "cors_allowed_origins", "cors_allowed_headers"]
    ),
    ("it is a setting of Vault Agent", ["agent_api", "proxy_api"]),
    ("changed certificates are always reloaded", ["tls_auto_reload", "tls_auto_reload_interval"]),
    ("the TLS library decides", ["tls_prefer_server_cipher_suites"]),
  ]
  private static let commonUnsupported = [
    ("the TLS library decides", ["tls_key_exchange_preferences"]),
    ("use the max_json_ keys to limit requests", ["max_request_json_memory", "max_request_json_strings"]),
    ("client addresses would be wrong without it", ["proxy_protocol_behavior", "proxy_protocol_authorized_addrs"]),
    ("the listener would allow access to all namespaces without it", ["chroot_namespace"]),
    (
      "use certificate files",
      [
        "tls_acme_cache_path", "tls_acme_ca_directory", "tls_acme_ca_root", "tls_acme_domains", "tls_acme_eab_key_id",
        "tls_acme_eab_mac_key", "tls_acme_email", "tls_acme_key_type", "tls_acme_disable_http_challenge",
        "tls_acme_disable_alpn_challenge",
      ]
    ),
  ]
  static let tcpKeys = keySupport(
    used: commonKeys,
    [
      "cluster_address":
        "Host and port on which the node listens for other nodes. Default: the port of `address` plus 1."
    ],
    withoutEffect: commonWithoutEffect + [
      ("it applies only to Unix sockets", ["socket_mode", "socket_user", "socket_group"])
    ],
    unsupported: commonUnsupported)
  static let unixKeys = keySupport(
    used: commonKeys,
    [
      "socket_mode": "The mode of the Unix socket, such as `\"0660\"`.",
      "socket_user": "The user who owns the Unix socket.",
      "socket_group": "The group of the Unix socket.",
    ],
    withoutEffect: commonWithoutEffect + [("it applies only to TCP", ["cluster_address"])],
    unsupported: commonUnsupported)
  static let telemetryKeys = keySupport(
    used: [
      "unauthenticated_metrics_access": "Allows `sys/metrics` without a token. Default: the value of `metrics_only`.",
      "disallow_metrics": "Serves no metrics. Default: `false`.",
      "metrics_only": "Serves only metrics. Default: `false`.",
    ],
    withoutEffect: [("metrics are available at sys/metrics", ["metrics_path"])])
  static let profilingKeys = keySupport(
    used: [
      "unauthenticated_in_flight_request_access": "Allows `sys/in-flight-req` without a token. Default: `false`.",
      "unauthenticated_pprof_access": "Allows `sys/pprof` without a token. Default: `false`.",
    ])
  static let inFlightKeys = keySupport(
    used: [
      "unauthenticated_in_flight_requests_access": "Allows `sys/in-flight-req` without a token. Default: `false`."
    ])
}
