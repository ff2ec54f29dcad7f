package import Primitives

/// The annotations of pods with their descriptions, for the reference. Users choose `X` and `NAME`.
package enum AnnotationCatalog {
  package static var groups: KeyValuePairs<String, StringMap<String>> {
    ["Secrets": secrets, "Login and connection": login, "The agent's containers": containers, "The agent": agent]
  }

  private static let secrets: StringMap<String> = [
    "agent-inject": "`\"true\"` adds the agent to the pod.",
    "agent-inject-status": "The injector sets it to `injected`, and leaves pods with this value alone.",
    "agent-inject-secret-X": "The path of the secret, such as `secret/data/shop/db` or `database/creds/shop`.",
    "agent-inject-template-X": "The content of the file, as a template.",
    "agent-inject-template-file-X": "A file with the template, in the agent's container.",
    "agent-inject-file-X": "The name of the file, also with folders. Default: X in lower case.",
    "agent-inject-perms-X": "The mode of the file, such as `\"0400\"`. Default: `0644`.",
    "agent-inject-command-X": "A command that runs in the agent's container after each change of the file.",
    "agent-template-left-delim-X": "The beginning of an action in the template. Default: `{{`.",
    "agent-template-right-delim-X": "The end of an action in the template. Default: `}}`.",
    "error-on-missing-key-X": """
    By default, the template fails if it would print a key that the secret lacks. With `true`, it also fails if it \
    only tests such a key. With `false`, it prints `<no value>`.
    """,
    "secret-volume-path": "The folder of all files. Default: `/vault/secrets`.",
    "secret-volume-path-X": "The folder of one file.",
    "preserve-secret-case": "Keeps capital letters in the names of all files. Default: `false`.",
    "preserve-secret-case-X": "Keeps capital letters in the name of one file.",
    "agent-inject-default-template":
      "For files without a template: `map` for lines `key: value`, `json`, or `env` for a shell. Default: `map`.",
    "agent-inject-containers":
      "The containers that see the files, separated by commas. Init containers always see them. Default: all.",
    "agent-inject-token": "Also writes the agent's token, as the `token` file. Default: `false`.",
    "restart-on-change":
      "With `\"true\"`, the operator restarts the workload when a KV secret or static role has changed.",
  ]

  private static let login: StringMap<String> = [
    "role": "The role of the auth method.",
    "auth-type": "The type of the auth method. The agent has no `aws`, `azure` or `gcp`. Default: `kubernetes`.",
    "auth-path": "The path of the auth method. Default: `auth/kubernetes`.",
    "auth-config-NAME": "A setting of the auth method, with dashes instead of underscores.",
    "auth-min-backoff": "The shortest wait after a failed login. Default: 1s.",
    "auth-max-backoff": "The longest wait after a failed login. Default: 5m.",
    "agent-auto-auth-exit-on-err": "Ends the agent after a failed login. Default: `false`.",
    "agent-service-account-token-audience":
      "Gives the agent a token with this audience for the login. Default: the pod's usual token.",
    "agent-service-account-token-volume-name":
      "A projected volume with the token for the login. Default: the pod's usual token.",
    "service": "The URL of the server. Default: as installed.",
    "namespace": "The namespace of the login and the secrets, in the server.",
    "tls-secret": "A Secret for the `/vault/tls` folder in the agent's container.",
    "ca-cert": "A file with the CA of the server's certificate, in the agent's container.",
    "ca-key": "A folder of CA certificates, in the agent's container.",
    "client-cert": "A file with a client certificate, in the agent's container.",
    "client-key": "A file with the key of the client certificate.",
    "tls-server-name": "The name to verify in the server's certificate.",
    "tls-skip-verify": "Accepts any certificate. Never use this in production. Default: `false`.",
    "proxy-address": "An HTTPS proxy for requests to the server.",
    "client-timeout": "The timeout of a request to the server.",
    "client-max-retries": "How often a failed request is repeated.",
  ]

  private static let containers: StringMap<String> = [
    "agent-native-sidecar":
      "Uses one native sidecar instead of an init container and a sidecar. Default: as installed.",
    "agent-pre-populate": "Writes the files before the application starts. Default: `true`.",
    "agent-pre-populate-only": "Adds no sidecar, so the files never change. Default: `false`.",
    "agent-init-first": "Starts before the pod's own init containers. Default: `false`.",
    "agent-image": "The image with the agent. Default: as installed.",
    "agent-requests-cpu": "The agent's request of CPU. An empty text removes it. Default: `250m`.",
    "agent-requests-mem": "The agent's request of memory. An empty text removes it. Default: `64Mi`.",
    "agent-requests-ephemeral": "The agent's request of ephemeral storage.",
    "agent-limits-cpu": "The agent's limit of CPU. An empty text removes it. Default: `500m`.",
    "agent-limits-mem": "The agent's limit of memory. An empty text removes it. Default: `128Mi`.",
    "agent-limits-ephemeral": "The agent's limit of ephemeral storage.",
    "agent-run-as-user": "The ID of the agent's user. Default: 100.",
    "agent-run-as-group": "The ID of the agent's group. Default: 1000.",
    "agent-run-as-same-user": "Runs the agent as the user of the first container. Default: `false`.",
    "agent-set-security-context": "`\"false\"` lets the cluster choose, for example on OpenShift. Default: `true`.",
    "agent-revoke-on-shutdown": "Revokes the agent's token when the pod ends. Default: `false`.",
    "agent-revoke-grace": "The seconds to wait before that revocation. Default: 5.",
    "agent-share-process-namespace": "Lets the agent's commands send signals to the application.",
    "agent-configmap": """
    A ConfigMap with your own configuration of the agent: `config.hcl`, and `config-init.hcl` for the init \
    container.
    """,
    "agent-extra-secret": "A Secret for the `/vault/custom` folder in the agent's container.",
    "agent-copy-volume-mounts": "A container whose volumes the agent gets, too.",
    "agent-json-patch": "Changes to the sidecar, as a JSON patch (RFC 6902).",
    "agent-init-json-patch": "Changes to the init container, as a JSON patch (RFC 6902).",
  ]

  private static let agent: StringMap<String> = [
    "agent-cache-enable": "Offers the application a cache on `127.0.0.1`. Default: `false`.",
    "agent-cache-listener-port": "The port of the cache. Default: 8200.",
    "agent-cache-use-auto-auth-token":
      "`true` adds the agent's token to requests that have none, `force` to all. Default: `true`.",
    "agent-cache-exit-on-err": "Sets `exit_on_err` of the persistent cache, which Coffer's agent does not have.",
    "agent-enable-quit": "Lets the application end the agent with `POST /agent/v1/quit`. Default: `false`.",
    "template-static-secret-render-interval":
      "How often to read secrets without a lease, such as those of KV. Default: 5m.",
    "template-config-exit-on-retry-failure":
      "Ends the agent if a secret cannot be read after all retries. Default: `true`.",
    "template-max-connections-per-host": "The number of connections to the server. Default: 10.",
    "template-lease-renewal-threshold":
      "The part of a lease after which a secret that cannot be renewed is replaced. Default: 0.9.",
    "log-level": "`trace`, `debug`, `info`, `warn` or `error`. Default: `info`.",
    "log-format": "`standard` or `json`. Default: `standard`.",
    "go-max-procs": "Sets `GOMAXPROCS` in the agent's container, for an image with Vault's agent.",
    "agent-telemetry-NAME": "A key of the `telemetry` stanza, which has no effect in Coffer's agent.",
    "agent-disable-idle-connections": "Sets `disable_idle_connections`, which has no effect in Coffer's agent.",
    "agent-disable-keep-alives": "Sets `disable_keep_alives`, which has no effect in Coffer's agent.",
  ]
}
