internal import EngineAPI
internal import JOSE
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The stored connection to the API server, and how tokens are validated.
struct Configuration: Sendable {
  static let damaged = StoreError.damaged("the Kubernetes configuration cannot be read: write it again")

  /// The URL of the API server, as it was written.
  var host = ""
  /// PEM. Empty for the pod's own file or the system's authorities.
  var authorities = ""
  /// The token for requests to the API server; nil for the pod's own token or the one that logs in.
  var reviewerToken: SecretBytes?
  /// PEM. If there are any, a token must also be signed with one of them.
  var publicKeys: [String] = []
  var issuer = ""
  var ignoresIssuer = true
  /// Does not use the token and the authority of the pod in which the server runs.
  var ignoresPod = false
  var readsAnnotations = false
  /// Checks signatures with the cluster's public keys instead of asking the API server about each token.
  var validatesLocally = false

  init() {}

  init(_ bytes: [UInt8]) throws(StoreError) {
    guard let record = try? JSONParser.parse(bytes, limits: .unlimited), let host = record["host"]?.stringValue,
      let authorities = record["ca_cert"]?.stringValue, let publicKeys = record["pem_keys"]?.arrayValue,
      let issuer = record["issuer"]?.stringValue, let ignoresIssuer = record["disable_iss_validation"]?.boolValue,
      let ignoresPod = record["disable_local_ca_jwt"]?.boolValue,
      let readsAnnotations = record["use_annotations"]?.boolValue,
      let validatesLocally = record["local_validation"]?.boolValue
    else { throw Self.damaged }
    self.host = host
    self.authorities = authorities
    reviewerToken = record["token_reviewer_jwt"]?.stringValue.map { SecretBytes(copying: Array($0.utf8)) }
    self.publicKeys = publicKeys.compactMap(\.stringValue)
    self.issuer = issuer
    self.ignoresIssuer = ignoresIssuer
    self.ignoresPod = ignoresPod
    self.readsAnnotations = readsAnnotations
    self.validatesLocally = validatesLocally
  }

  var encoded: [UInt8] {
    var record: JSONObject = [
      "host": .string(host), "ca_cert": .string(authorities), "pem_keys": .strings(publicKeys),
      "issuer": .string(issuer), "disable_iss_validation": .bool(ignoresIssuer),
      "disable_local_ca_jwt": .bool(ignoresPod), "use_annotations": .bool(readsAnnotations),
      "local_validation": .bool(validatesLocally),
    ]
    if let reviewerToken {
      record["token_reviewer_jwt"] = .string(reviewerToken.withBytes { String(decoding: $0, as: UTF8.self) })
    }
    return JSONText(record).bytes
  }

  /// The keys of `pem_keys`.
  func verificationKeys() throws(EngineError) -> [VerificationKey] {
    var keys: [VerificationKey] = []
    for text in publicKeys {
      guard let more = VerificationKey.keys(pem: text), more.allSatisfy(Self.canSignAccountTokens) else {
        throw .invalid("data does not contain any valid RSA or ECDSA public keys")
      }
      keys += more
    }
    return keys
  }

  private static func canSignAccountTokens(_ key: VerificationKey) -> Bool {
    switch key.key.kind {
    case .rsa, .ecdsa: true
    default: false
    }
  }
}
