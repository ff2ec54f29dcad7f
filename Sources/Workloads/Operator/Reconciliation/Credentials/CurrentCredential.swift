internal import Client
internal import Cryptography
package import JSONText
package import Primitives
internal import WorkloadAccess

/// Identifies the credential that a workload has, so that the operator can check whether it still works. Properties
/// that do not apply to the kind of credential are empty.
package struct CurrentCredential: Sendable, Equatable {
  /// The ID of the operator's token whose end also ends the credential.
  package var token: String
  package var lease: String
  /// The serial number, if the credential is a certificate.
  package var serial: String
  /// A digest of the credential's value, if repeating the request returns the same value, as for a static role.
  var value: String = ""
  /// When a lease, token or certificate ends, unless it is renewed.
  package private(set) var end: Timestamp?

  package init(token: String = "", lease: String = "", serial: String = "") {
    self.token = token
    self.lease = lease
    self.serial = serial
  }

  init(_ response: ServerResponse, isRepeatable: Bool, now: Timestamp) {
    let issued = IssuedCredential(Secret(response.json))
    self.init(token: response.endsWithToken ? response.tokenID : "", lease: issued.lease ?? "", serial: issued.serial)
    switch issued.limit {
    case .lease(let ttl, _)?, .token(let ttl, _)?: end = now + ttl
    case .certificate(let time)? where !serial.isEmpty: end = time
    case .lifetime(let ttl)? where !isRepeatable: end = now + ttl
    default: if isRepeatable, serial.isEmpty { value = Self.digest(response.data ?? [:]) }
    }
  }

  /// Whether the value exists only where it was delivered, and somebody may depend on exactly this one: a password from
  /// a generator, for example.
  package var isIrreplaceable: Bool { end == nil && [token, lease, serial, value].allSatisfy(\.isEmpty) }

  /// Whether the same request returns the same value until somebody changes it.
  package var isRepeatable: Bool { !value.isEmpty }

  static func digest(_ data: JSONObject) -> String {
    Hex.encode(HashFunction.sha256.digest(of: JSONText(sorting: .object(SecretValue.of(data))).bytes))
  }

  package var json: JSONValue {
    let texts: [(String, String)] = [("token", token), ("lease", lease), ("serial", serial), ("value", value)]
    return .object(JSONObject(texts.filter { !$0.1.isEmpty }.map { ($0.0, JSONValue.string($0.1)) }))
  }

  /// Decodes a stored credential. The JSON form does not include the expiry, so `end` is nil.
  package init(json: JSONValue) {
    func text(_ name: String) -> String { json[name]?.stringValue ?? "" }
    self.init(token: text("token"), lease: text("lease"), serial: text("serial"))
    value = text("value")
  }
}

/// The result of asking the server whether a credential still works.
package enum CredentialState: Sendable, Equatable {
  /// The credential works. `remaining` is the TTL of its lease, if the server has reported it.
  case valid(remaining: TimeSpan?)
  /// The credential has expired, or was revoked or replaced.
  case ended(reason: SyncReason)
}
