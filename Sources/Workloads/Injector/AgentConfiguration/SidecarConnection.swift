internal import JSONText
internal import Primitives

/// How the agent reaches the server.
struct SidecarConnection {
  let address: String
  let skipsVerification: Bool
  private let authorityFile: String
  private let authorityFolder: String
  private let clientCertificate: String
  private let clientKey: String
  private let serverName: String
  private let namespace: String

  init(_ annotations: Annotations, _ settings: InjectorSettings) throws(InjectionError) {
    address = annotations.text("service", default: settings.address)
    skipsVerification = try annotations.flag("tls-skip-verify", default: false)
    authorityFile = annotations.text("ca-cert")
    // This annotation has always been the folder, whatever its name says.
    authorityFolder = annotations.text("ca-key")
    clientCertificate = annotations.text("client-cert")
    clientKey = annotations.text("client-key")
    serverName = annotations.text("tls-server-name")
    namespace = annotations.text("namespace", default: settings.namespace)
  }

  /// Whether the pod names its own authorities, which replace those of the installation.
  var hasOwnAuthorities: Bool { !authorityFile.isEmpty || !authorityFolder.isEmpty }

  /// The `vault` section of the agent's configuration.
  var configuration: JSONValue {
    var section: JSONObject = ["address": .string(address), "tls_skip_verify": .bool(skipsVerification)]
    let files = [
      ("ca_cert", authorityFile), ("ca_path", authorityFolder), ("client_cert", clientCertificate),
      ("client_key", clientKey), ("tls_server_name", serverName),
    ]
    for (name, value) in files where !value.isEmpty { section[name] = .string(value) }
    return .object(section)
  }

  /// For a configuration of the user's own, which can leave out the connection.
  var variables: [(name: String, value: String)] {
    let all = [
      ("VAULT_ADDR", address), ("VAULT_CACERT", authorityFile), ("VAULT_CAPATH", authorityFolder),
      ("VAULT_CLIENT_CERT", clientCertificate), ("VAULT_CLIENT_KEY", clientKey),
      ("VAULT_SKIP_VERIFY", String(skipsVerification)), ("VAULT_TLS_SERVER_NAME", serverName),
    ]
    return all.filter { !$0.1.isEmpty }.map { (name: $0.0, value: $0.1) }
  }

  /// For other commands in the agent's container.
  var flags: [String] {
    let all = [
      ("address", address), ("ca-cert", authorityFile), ("ca-path", authorityFolder),
      ("client-cert", clientCertificate), ("client-key", clientKey), ("tls-server-name", serverName),
      ("namespace", namespace),
    ]
    return all.filter { !$0.1.isEmpty }.map { "-\($0.0)=\($0.1)" } + (skipsVerification ? ["-tls-skip-verify"] : [])
  }
}
