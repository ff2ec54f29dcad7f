internal import CloudCredentials
internal import CommandFramework
internal import GCPMethod
internal import HTTPClientAPI
internal import Primitives

/// The addresses of Google Cloud, and the server's account there. Only the program knows them, so tests of its parts
/// cannot reach Google.
struct GoogleAccess {
  static let keyManagement = "https://cloudkms.googleapis.com"
  static let storage = "https://storage.googleapis.com"
  private static let tokenURL = "https://oauth2.googleapis.com/token"

  /// For the auth method `gcp`.
  static let logins = GoogleCloud(
    endpoint: { service in
      switch service {
      case .publicKeys: "https://www.googleapis.com"
      case .compute: "https://compute.googleapis.com"
      case .resourceManager: "https://cloudresourcemanager.googleapis.com"
      case .accounts: "https://iam.googleapis.com"
      }
    },
    tokens: { accountKey, scope, http throws(AccessTokenError) in
      try GoogleAccess(environment: CommandEnvironment.processVariables(), http: http)
        .tokens(accountKey: accountKey, scope: scope)
    })

  let environment: StringMap<String>
  let http: any HTTPClient

  /// - Parameters:
  ///   - accountKey: the content of a service account's key file. Empty for the file that
  ///     `GOOGLE_APPLICATION_CREDENTIALS` names or, without it, the account of the machine or the pod.
  ///   - scope: the name of a service, such as `cloudkms`.
  func tokens(accountKey: String, scope: String) throws(AccessTokenError) -> AccessTokens {
    let scope = "https://www.googleapis.com/auth/" + scope
    var accountKey = accountKey
    if accountKey.isEmpty, let path = variable("GOOGLE_APPLICATION_CREDENTIALS") {
      accountKey = try Self.read(path)
    }
    if accountKey.isEmpty {
      let host = variable("GCE_METADATA_HOST") ?? "metadata.google.internal"
      return .google(metadata: "http://" + host, http: http, clock: .system)
    }
    return try .google(accountKey: accountKey, scope: scope, tokenURL: Self.tokenURL, http: http, clock: .system)
  }

  /// The key file that the server's configuration contains or names. Only for texts from there: clients of the API must
  /// not choose files of the server.
  static func configuredKey(_ text: String) throws(AccessTokenError) -> String {
    text.isEmpty || text.trimmingWhitespace().hasPrefix("{") ? text : try read(text)
  }

  private static func read(_ path: String) throws(AccessTokenError) -> String {
    guard let file = try? FileAccess.system.read(path).get() else {
      throw AccessTokenError("cannot read the file with the Google credentials")
    }
    return String(decoding: file, as: UTF8.self)
  }

  private func variable(_ name: String) -> String? { environment[name].flatMap { $0.isEmpty ? nil : $0 } }
}
