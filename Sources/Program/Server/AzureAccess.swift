internal import AzureMethod
internal import CloudCredentials
internal import CommandFramework
internal import HTTPClientAPI
internal import Primitives
internal import SecretMemory
internal import ServerConfiguration

/// The addresses of Azure, and the server's identity there. Only the program knows them, so tests of its parts cannot
/// reach Azure.
struct AzureAccess {
  typealias Cloud = AzureKeyVaultSealStanza.Cloud
  private static let metadata = "http://169.254.169.254"

  let environment: StringMap<String>
  let http: any HTTPClient

  static func keyVaultDomain(_ cloud: Cloud) -> String {
    switch cloud {
    case .publicCloud: "vault.azure.net"
    case .china: "vault.azure.cn"
    case .usGovernment: "vault.usgovcloudapi.net"
    }
  }

  private static func login(_ cloud: Cloud) -> String {
    switch cloud {
    case .publicCloud: "https://login.microsoftonline.com"
    case .china: "https://login.chinacloudapi.cn"
    case .usGovernment: "https://login.microsoftonline.us"
    }
  }

  /// Who signs the tokens of managed identities. Nil for an unknown cloud.
  static func tokenAuthority(environment: String, tenantID: String) -> AzureLogins.Authority? {
    guard let cloud = environment.isEmpty ? .publicCloud : Cloud(rawValue: environment.uppercased()) else { return nil }
    let tenant = tenantID.lowercased()
    let issuer = cloud == .china ? "https://sts.chinacloudapi.cn" : "https://sts.windows.net"
    return AzureLogins.Authority(keys: "\(login(cloud))/\(tenant)/discovery/keys", issuer: "\(issuer)/\(tenant)/")
  }

  private func authority(_ cloud: Cloud) -> String {
    guard let host = variable("AZURE_AUTHORITY_HOST") else { return Self.login(cloud) }
    return host.hasSuffix("/") ? String(host.dropLast()) : host
  }

  /// Uses the first of these that exist: the client secret, a certificate, the identity of the pod, and the managed
  /// identity of the application or machine.
  /// - Parameter resource: the URL of the service that the token is for.
  func tokens(
    tenantID: String, clientID: String, clientSecret: String, cloud: Cloud, resource: String
  ) -> AccessTokens {
    let credential: AccessTokens.AzureApplication.Credential
    if !clientSecret.isEmpty {
      credential = .secret(SecretBytes(copying: clientSecret.utf8))
    } else if let path = variable("AZURE_CLIENT_CERTIFICATE_PATH"), !tenantID.isEmpty, !clientID.isEmpty {
      credential = .certificate({ Self.read(path) }, .system)
    } else if let path = variable("AZURE_FEDERATED_TOKEN_FILE"), !tenantID.isEmpty, !clientID.isEmpty {
      credential = .federatedToken { Self.read(path) }
    } else if let endpoint = variable("IDENTITY_ENDPOINT"), let header = variable("IDENTITY_HEADER") {
      return .azure(
        endpoint: endpoint, header: SecretBytes(copying: header.utf8), clientID: clientID, resource: resource,
        http: http, clock: .system)
    } else {
      let metadata = variable("AZURE_POD_IDENTITY_AUTHORITY_HOST")?.withoutTrailingSlash ?? Self.metadata
      return .azure(metadata: metadata, clientID: clientID, resource: resource, http: http, clock: .system)
    }
    return .azure(
      AccessTokens.AzureApplication(tenantID: tenantID, clientID: clientID, credential: credential),
      authority: authority(cloud),
      resource: resource, http: http, clock: .system)
  }

  private static func read(_ path: String) -> String? {
    (try? FileAccess.system.read(path).get()).map { String(decoding: $0, as: UTF8.self) }
  }

  private func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }
}
