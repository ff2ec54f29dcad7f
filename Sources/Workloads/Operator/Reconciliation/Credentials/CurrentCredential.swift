internal import Cryptography
package import JSONText
package import Primitives
internal import WorkloadAccess

/// What it takes to find out whether a delivered credential still works. Empty members do not apply to it.
package struct CurrentCredential: Sendable, Equatable {
  /// The id of the token with which it ends.
  package var token: String
  package var lease: String
  /// Of a certificate.
  package var serial: String
  /// A digest of the value, if the same request returns it again.
  var value: String = ""
  /// When a lease, token or certificate ends, unless it is renewed.
  package private(set) var end: Timestamp?

  package init(token: String = "", lease: String = "", serial: String = "") {
    self.token = token
    self.lease = lease
    self.serial = serial
  }

  init(_ response: ServerResponse, isRepeatable: Bool, now: Timestamp) {
    let data = response.data ?? [:]
    self.init(
      token: response.endsWithToken ? response.tokenID : "", lease: response.json["lease_id"]?.stringValue ?? "",
      serial: data["certificate"] == nil ? "" : data["serial_number"]?.stringValue ?? "")
    let seconds = (lease.isEmpty ? response.json["auth"] : .object(response.json))?["lease_duration"]?
      .int64Value
    if response.endsWithToken, let seconds, seconds > 0 {
      end = now + .seconds(seconds)
    } else if !serial.isEmpty {
      end = data["expiration"]?.int64Value.map { Timestamp(seconds: $0) }
    } else if isRepeatable {
      value = Self.digest(data)
    }
  }

  /// Whether the value exists only where it was delivered, and somebody may depend on exactly this one: a password from
  /// a generator, for example.
  package var isIrreplaceable: Bool { [token, lease, serial, value].allSatisfy(\.isEmpty) }

  static func digest(_ data: JSONObject) -> String {
    Hex.encode(HashFunction.sha256.digest(of: JSONText(sorting: .object(SecretValue.of(data))).bytes))
  }

  package var json: JSONValue {
    let texts: [(String, String)] = [("token", token), ("lease", lease), ("serial", serial), ("value", value)]
    return .object(JSONObject(texts.filter { !$0.1.isEmpty }.map { ($0.0, JSONValue.string($0.1)) }))
  }

  /// Without `end`.
  package init(json: JSONValue) {
    func text(_ name: String) -> String { json[name]?.stringValue ?? "" }
    self.init(token: text("token"), lease: text("lease"), serial: text("serial"))
    value = text("value")
  }
}

/// The result of a look at a credential.
package enum CredentialState: Sendable, Equatable {
  /// - remaining: the time of its lease, if the server has told it.
  case valid(remaining: TimeSpan?)
  /// - reason: for Events.
  case ended(reason: String)
}
