internal import Files
internal import JSONText
internal import KubernetesClient
internal import Primitives
internal import ServerConfiguration

/// What gives access to a seal's key: files, which plugins must not read, and the machine's cloud identity, which the
/// sandbox cannot keep from them. This follows the order in which `SealFactory` looks for credentials.
struct SealAccess {
  private static let maxFileBytes: Int = 1 << 20

  private(set) var files: [String] = []
  /// Whether the seal gets its credentials from a metadata service that answers every process of the machine or pod.
  private(set) var usesMachineIdentity: Bool = false
  private let environment: StringMap<String>

  init(_ seal: SealStanza.Kind, environment: StringMap<String>) {
    self.environment = environment
    switch seal {
    case .shamir: break
    case .staticKey(_, let current, _, let previous):
      addReferences(current, previous)
      if KeyInSecret(current) != nil || KeyInSecret(previous) != nil {
        files.append(PodFolder.default.path + "/token")
        files += variable("KUBECONFIG")?.split(separator: ":").map(String.init) ?? []
      }
    case .transit(let stanza):
      addReferences(stanza.token, stanza.keyFile)
      let key = resolved(stanza.keyFile)
      if !key.contains("-----BEGIN") { add(key) }
    case .awsKMS(let stanza): add(stanza)
    case .gcpCKMS(let stanza): add(stanza)
    case .azureKeyVault(let stanza): add(stanza)
    case .pkcs11(let stanza):
      addReferences(stanza.pin)
      add("/var/lib/softhsm", variable("SOFTHSM2_CONF"))
      files += Self.values(of: "directories.tokendir", in: variable("SOFTHSM2_CONF") ?? "/etc/softhsm/softhsm2.conf")
    }
  }

  private mutating func add(_ stanza: AWSKMSSealStanza) {
    addReferences(stanza.accessKey, stanza.secretKey, stanza.sessionToken)
    let home = variable("HOME")
    let profiles = [
      variable("AWS_CONFIG_FILE") ?? "~/.aws/config",
      stanza.credentialsFile.isEmpty
        ? variable("AWS_SHARED_CREDENTIALS_FILE") ?? "~/.aws/credentials" : stanza.credentialsFile,
    ].compactMap { path in path.hasPrefix("~/") ? home.map { $0 + path.dropFirst() } : path }
    files += profiles
    let hasKeys = !stanza.accessKey.isEmpty || variable("AWS_ACCESS_KEY_ID") ?? variable("AWS_ACCESS_KEY") != nil
    if hasKeys { return }
    func inProfiles(_ key: String) -> [String] { profiles.flatMap { Self.values(of: key, in: $0) } }
    let webIdentity = stanza.tokenFile.isEmpty ? variable("AWS_WEB_IDENTITY_TOKEN_FILE") : stanza.tokenFile
    let tokenFiles =
      [webIdentity, variable("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")].compactMap(\.self)
      + inProfiles("web_identity_token_file")
    files += tokenFiles
    let hasOwnCredentials =
      !(tokenFiles + inProfiles("aws_access_key_id") + inProfiles("credential_process")).isEmpty
      || variable("AWS_CONTAINER_AUTHORIZATION_TOKEN") != nil
    usesMachineIdentity = !hasOwnCredentials || inProfiles("credential_source").contains { $0 != "Environment" }
  }

  private mutating func add(_ stanza: GCPCKMSSealStanza) {
    addReferences(stanza.credentials)
    var content: String? = resolved(stanza.credentials)
    if let configured = content, !configured.trimmingWhitespace().hasPrefix("{") {
      let folder = variable("CLOUDSDK_CONFIG") ?? variable("HOME").map { $0 + "/.config/gcloud" }
      let path =
        configured.isEmpty
        ? variable("GOOGLE_APPLICATION_CREDENTIALS") ?? folder.map { $0 + "/application_default_credentials.json" }
        : configured
      add(path)
      content = path.flatMap { File.text($0, upTo: Self.maxFileBytes) }
    }
    // A federated identity names where its token comes from: a file, or the metadata service of another cloud.
    let source = content.flatMap { try? JSONParser.parse(Array($0.utf8)) }?["credential_source"]
    add(source?["file"]?.stringValue)
    usesMachineIdentity = content == nil || source?["url"] != nil
  }

  private mutating func add(_ stanza: AzureKeyVaultSealStanza) {
    addReferences(stanza.tenantID, stanza.clientID, stanza.clientSecret)
    guard stanza.clientSecret.isEmpty else { return }
    let file = variable("AZURE_CLIENT_CERTIFICATE_PATH") ?? variable("AZURE_FEDERATED_TOKEN_FILE")
    if let file, !stanza.tenantID.isEmpty, !stanza.clientID.isEmpty {
      add(file)
    } else {
      usesMachineIdentity = variable("IDENTITY_ENDPOINT") == nil || variable("IDENTITY_HEADER") == nil
    }
  }

  private mutating func add(_ paths: String?...) { files += paths.compactMap(\.self).filter { !$0.isEmpty } }

  private mutating func addReferences(_ values: String...) {
    files += values.compactMap { $0.after(prefix: ValueReferences.file).map(String.init) }
  }

  private func resolved(_ value: String) -> String {
    (try? ValueReferences(environment: environment).resolve(value, of: "")) ?? ""
  }

  private func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }

  /// From the lines `KEY = VALUE` of a file, in whichever section they are.
  private static func values(of key: String, in path: String) -> [String] {
    (File.text(path, upTo: maxFileBytes) ?? "").utf8.split(separator: 0x0A).compactMap { line in
      let (name, value) = String(decoding: line, as: UTF8.self).cut(at: "=")
      return String(name).trimmingWhitespace() == key ? value.map { String($0).trimmingWhitespace() } : nil
    }
  }
}
