package import Primitives
package import ServerConfiguration

/// The keys of each stanza in the configuration of the agent and the proxy, with their descriptions.
package enum AgentStanzas {
  /// For the reference. `>` separates nested stanzas.
  package static var all: [(String, StringMap<KeySupport>)] {
    var all = [("", topLevel(.agent)), ("vault", vault), ("vault > retry", retry), ("auto_auth", autoAuth)]
    all.append((#"auto_auth > method "TYPE""#, method))
    all += methods.sorted { $0.key < $1.key }.map { (#"method "\#($0.key)" > config"#, keySupport(used: $0.value)) }
    return all + [
      (#"auto_auth > sink "file""#, sink), (#"sink "file" > config"#, fileSink), ("template", template),
      ("template > exec", templateCommand), ("template_config", templateConfig), (#"env_template "NAME""#, variable),
      ("exec", exec), ("api_proxy", apiProxy), ("cache", cache), (#"listener "TYPE""#, listener),
    ]
  }

  static func topLevel(_ program: AgentProgram) -> StringMap<KeySupport> {
    keySupport(
      used: commonKeys, program == .agent ? agentKeys : [:],
      withoutEffect: [
        ("listeners serve all metrics, and nothing sends them", ["telemetry"]),
        ("few connections are kept in any case", ["disable_idle_connections", "disable_keep_alives"]),
      ])
  }

  private static let commonKeys: StringMap<String> = [
    "vault": "Stanza: the server. Environment variables and flags override it.",
    "auto_auth": "Stanza: how to log in, and where to write the token.",
    "api_proxy": "Stanza: how listeners forward requests.",
    "cache": "Stanza: keeps responses that created a lease or a token, and renews them.",
    "listener": "Stanza: an address for requests of applications. It also has the keys of a server's listener.",
    "pid_file": "A file for the process ID.",
    "exit_after_auth": "Ends after the first login, when all sinks and templates are written. Default: `false`.",
    "log_level": "`trace`, `debug`, `info`, `warn` or `error`. Default: `info`.",
    "log_format": "`standard` or `json`. Default: `standard`.",
    "log_file": "Also writes the log to this file.",
    "log_rotate_bytes": "The size at which a new log file begins. Default: no limit.",
    "log_rotate_duration": "The age at which a new log file begins. Default: 24h.",
    "log_rotate_max_files": "How many old log files to keep. -1 keeps none. Default: 0, which keeps all.",
  ]

  private static let agentKeys: StringMap<String> = [
    "template": "Stanza: a file with secrets. Repeatable. Not for the proxy.",
    "template_config": "Stanza: how all templates read secrets. Not for the proxy.",
    "env_template": "Stanza: an environment variable for the program of `exec`. Repeatable. Not for the proxy.",
    "exec": "Stanza: a program that gets secrets as environment variables. Not for the proxy.",
  ]

  // MARK: Server and login

  static let vault = keySupport(
    used: [
      "address": "The server's URL. Variable: `VAULT_ADDR`.",
      "ca_cert": "A PEM file with trusted CA certificates. Variable: `VAULT_CACERT`.",
      "ca_path": "A folder of PEM files with trusted CA certificates. Variable: `VAULT_CAPATH`.",
      "client_cert": "A PEM file with the client certificate. Variable: `VAULT_CLIENT_CERT`.",
      "client_key": "A PEM file with the key of the client certificate. Variable: `VAULT_CLIENT_KEY`.",
      "tls_server_name": "The name to verify in the server's certificate. Variable: `VAULT_TLS_SERVER_NAME`.",
      "tls_skip_verify": "Accepts any certificate. Never use this in production. Variable: `VAULT_SKIP_VERIFY`.",
      "namespace": "The namespace of the login and the secrets. Variable: `VAULT_NAMESPACE`.",
      "retry": "Stanza: how often failed requests are repeated.",
    ])

  private static let retry = keySupport(
    used: [
      "num_retries": "How often a failed request is repeated. -1 is never. Default: 12."
    ])

  static let autoAuth = keySupport(
    used: [
      "method": "Stanza: the auth method. Exactly one is required. Its label can also be written as the key `type`.",
      "sink": "Stanza: a file for the token. Repeatable.",
      "sinks": "A list of `sink` stanzas.",
      "enable_reauth_on_new_credentials": "Logs in again when the files with the credentials change. Default: `false`.",
    ])

  static let method = keySupport(
    used: [
      "type": "`approle`, `cert`, `jwt`, `kubernetes`, `ldap` or `token_file`, if the stanza has no label.",
      "config": "The settings of this type of auth method.",
      "mount_path": "The path of the auth method. Default: `auth/TYPE`.",
      "namespace": "The namespace of the login. Also that of the secrets, unless `vault` has one.",
      "wrap_ttl":
        "Has the server wrap the token for this time. Then the agent cannot renew it, and needs exactly one sink.",
      "min_backoff": "The shortest wait after a failed login. Default: 1s.",
      "max_backoff": "The longest wait after a failed login. Default: 5m.",
      "exit_on_err": "Ends after a failed login. Default: `false`.",
    ])

  static let methods: StringMap<StringMap<String>> = [
    "approle": [
      "role_id_file_path": "The file with the role ID. Required.",
      "secret_id_file_path": "The file with the secret ID.",
      "remove_secret_id_file_after_reading": "Deletes the file with the secret ID after reading it. Default: `true`.",
      "secret_id_response_wrapping_path": "The file has a wrapping token, which must have been created at this path.",
    ],
    "cert": [
      "name": "The role of the certificate. Default: any role that matches.",
      "ca_cert": "A PEM file with trusted CA certificates. Default: that of the `vault` stanza.",
      "client_cert": "A PEM file with the certificate that logs in. Default: that of the `vault` stanza.",
      "client_key": "A PEM file with its private key. Default: that of the `vault` stanza.",
      "reload": "Accepted for Vault's configurations, and ignored.",
      "reload_period": "Accepted for Vault's configurations, and ignored.",
    ],
    "jwt": [
      "path": "The file with the JWT. Required.",
      "role": "The role of the auth method. Required.",
      "remove_jwt_after_reading": "Deletes the file after reading it. Default: `true`.",
      "remove_jwt_follows_symlinks": "Deletes the file behind a symbolic link instead of the link. Default: `false`.",
      "jwt_read_period": "How often to look for a new JWT. Default: 0.5s if the file is deleted, otherwise 1m.",
    ],
    "kubernetes": [
      "role": "The role of the auth method. Required.",
      "token_path": "The file with the token of the ServiceAccount. Default: the pod's usual token.",
    ],
    "ldap": [
      "username": "The user who logs in. Required.",
      "password_file_path": "The file with the password. Required.",
      "remove_password_after_reading": "Deletes the file after reading it. Default: `true`.",
      "remove_password_follows_symlinks":
        "Deletes the file behind a symbolic link instead of the link. Default: `false`.",
    ],
    "token_file": [
      "token_file_path": "The file with a token. Required."
    ],
  ]

  static let sink = keySupport(
    used: [
      "type": "`file`, if the stanza has no label.",
      "config": "The path, mode and owner of the file. Required.",
      "wrap_ttl": "Writes a wrapping token with this TTL instead of the token.",
      "dh_type": "`curve25519` encrypts the token for the public key in `dh_path`.",
      "dh_path": "The file in which the reader of the token puts its public key.",
      "derive_key": "Derives the key for the encryption from the shared secret with HKDF. Default: `false`.",
      "aad": "Additional data that the encryption authenticates.",
      "aad_env_var": "An environment variable with `aad`.",
    ])

  static let fileSink = keySupport(
    used: [
      "path": "The file for the token. Required.",
      "mode": "The mode of the file. Default: `0640`.",
      "owner": "The ID of the user who owns the file.",
      "group": "The ID of the file's group.",
      "uid": "Another name of `owner`.",
      "gid": "Another name of `group`.",
    ])

  // MARK: Templates

  private static let textKeys: StringMap<String> = [
    "source": "A file with the template. Set this or `contents`.",
    "contents": "The template itself.",
    "left_delimiter": "The beginning of an action in the template. Default: `{{`.",
    "right_delimiter": "The end of an action in the template. Default: `}}`.",
    "error_on_missing_key": """
    By default, the template fails if it would print a key that the secret lacks. With `true`, it also fails if it \
    only tests such a key. With `false`, it prints `<no value>`.
    """,
    "function_denylist": "Functions that the template must not call.",
    "function_blacklist": "An older name of `function_denylist`.",
  ]

  static let variable = keySupport(used: textKeys)

  static let template = keySupport(
    used: textKeys,
    [
      "destination": "The file to write. Required.",
      "create_dest_dirs": "Creates the folders of `destination`. Default: `true`.",
      "perms": "The mode of the file, such as `\"0400\"`. Default: that of the file that it replaces, or `0644`.",
      "user": "The owner of the file, by name or ID.",
      "uid": "An older name of `user`.",
      "group": "The group of the file, by name or ID.",
      "gid": "An older name of `group`.",
      "backup": "Keeps the former content as `DESTINATION.bak`. Default: `false`.",
      "error_fatal": "Whether a failure of this template counts for `exit_on_retry_failure`. Default: `true`.",
      "command": "A command to run after each change of the file.",
      "command_timeout": "The time limit of `command`. With 0, the agent does not wait for it. Default: 30s.",
      "exec": "Stanza: a command to run after each change of the file.",
      "wait": """
      `"MIN:MAX"`, or a stanza with `min` and `max`: writes the file when its secrets have not changed for `min`, \
      and after `max` at the latest. `max` is four times `min` by default.
      """,
      "sandbox_path": "The folder to which the `file` function is limited. Deny `writeToFile` and `plugin`, too.",
    ])

  static let templateCommand = keySupport(
    used: [
      "command": "The program with its arguments.",
      "timeout": "Its time limit. With 0, the agent does not wait for it. Default: 30s.",
    ])

  static let templateConfig = keySupport(
    used: [
      "exit_on_retry_failure": "Ends the agent if a secret cannot be read after all retries. Default: `false`.",
      "static_secret_render_interval": """
      The longest time between two checks of a secret, lease or certificate. Up to 50 secrets are followed \
      within seconds; lists and further secrets wait for this. Unlike in Vault, it also applies to KV version 1. \
      Default: 5m.
      """,
      "max_connections_per_host": "The number of connections to the server. 0 is the maximum, 1000. Default: 10.",
      "lease_renewal_threshold":
        "The part of a lease after which a secret that cannot be renewed is replaced. Default: 0.9.",
    ])

  static let exec = keySupport(
    used: [
      "command": "The program with its arguments. Required.",
      "restart_on_secret_changes": "`always` or `never`. Default: `always`.",
      "restart_stop_signal": "The signal that stops the program for a restart. Default: `SIGTERM`.",
      "child_process_stdout": "A file for the program's standard output. Default: that of the agent.",
      "child_process_stderr": "A file for the program's standard error. Default: that of the agent.",
    ])

  // MARK: Proxy

  private static let consistency = ("all nodes give current answers", ["enforce_consistency", "when_inconsistent"])
  private static let staticCache = [
    "cache_static_secrets", "static_secret_token_capability_refresh_interval",
    "static_secret_token_capability_refresh_behavior", "persist",
  ]

  static let apiProxy = keySupport(
    used: [
      "use_auto_auth_token": """
      `true` adds the token of `auto_auth` to requests that have none. `"force"` replaces the token of each request. \
      Default: `false`.
      """,
      "prepend_configured_namespace": "Puts the configured namespace before that of each request. Default: `false`.",
    ],
    withoutEffect: [consistency])

  static let cache = keySupport(
    used: [
      "use_auto_auth_token": "The older place of this key of `api_proxy`.",
      "disable_caching_dynamic_secrets": "Keeps no responses with leases or tokens. Default: `false`.",
    ],
    withoutEffect: [consistency, ("only leases and tokens are kept, in memory", staticCache)])

  /// The server's reader gets all other keys of a listener.
  static let listener = keySupport(
    used: [
      "type": "`tcp` or `unix`, if the stanza has no label.",
      "role": "`default`, or `metrics_only` for a listener that serves only metrics.",
      "agent_api": "Stanza: with `enable_quit = true`, `POST /agent/v1/quit` ends the agent.",
      "proxy_api": "Stanza: with `enable_quit = true`, `POST /proxy/v1/quit` ends the proxy.",
    ])
}
