internal import JSONText
internal import Primitives

/// The environment variables of the agent's containers.
struct SidecarEnvironment {
  /// The variables that Amazon's webhook adds to the pod's containers, for logins with `auth-type: aws`.
  private static let amazonVariables = [
    "AWS_ROLE_ARN", "AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_REGION", "AWS_DEFAULT_REGION", "AWS_STS_REGIONAL_ENDPOINTS",
  ]

  let common: [JSONValue]

  init(_ annotations: Annotations, _ settings: InjectorSettings, connection: SidecarConnection, pod: Pod) {
    var variables: [JSONValue] = [
      ("NAMESPACE", "metadata.namespace"), ("HOST_IP", "status.hostIP"), ("POD_IP", "status.podIP"),
    ].map { ["name": .string($0.0), "valueFrom": ["fieldRef": ["fieldPath": .string($0.1)]]] }
    let texts = [
      ("GOMAXPROCS", annotations.text("go-max-procs")),
      ("VAULT_CLIENT_TIMEOUT", annotations.text("client-timeout")),
      ("VAULT_MAX_RETRIES", annotations.text("client-max-retries")),
      ("VAULT_LOG_LEVEL", annotations.text("log-level", default: "info")),
      ("VAULT_LOG_FORMAT", annotations.text("log-format", default: "standard")),
      ("HTTPS_PROXY", annotations.text("proxy-address", default: settings.proxyAddress)),
      ("VAULT_CACERT_BYTES", connection.hasOwnAuthorities ? "" : settings.authorityCertificate),
    ]
    variables += texts.filter { !$0.1.isEmpty }.map { Self.variable($0.0, $0.1) }
    if annotations["auth-type"] == "aws" {
      let all = pod.containers.flatMap { Pod.list($0, "env") }
      for name in Self.amazonVariables {
        if let value = all.first(where: { $0["name"]?.stringValue == name })?["value"]?.stringValue {
          variables.append(Self.variable(name, value))
        }
      }
    }
    common = variables
  }

  static func variable(_ name: String, _ value: String) -> JSONValue {
    ["name": .string(name), "value": .string(value)]
  }
}
