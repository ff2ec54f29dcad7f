internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory
internal import StorageAPI

/// The stored record of a machine that has logged in.
///
/// Every program on the machine can read its identity document, and the document never expires. So the first login
/// decides who can log in again: the one who knows its nonce.
struct AccessEntry: Sendable, Equatable {
  static let folder = "identity-accesslist/"
  static let maximumNonceBytes = 128

  /// The role of the first login.
  let role: String
  /// Nil if the machine cannot log in again.
  var nonce: SecretBytes?
  let created: Timestamp
  var updated: Timestamp
  /// No token of the machine is valid after this.
  var expires: Timestamp
  /// The time in the document of the last login.
  var started: Timestamp

  init(role: String, nonce: SecretBytes?, created: Timestamp, started: Timestamp) {
    self.role = role
    self.nonce = nonce
    self.created = created
    updated = created
    expires = created
    self.started = started
  }

  init(_ bytes: [UInt8]) throws(StoreError) {
    let record = try? JSONParser.parse(bytes)
    func time(_ name: String) -> Timestamp? { record?[name]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }
    guard let role = record?["role"]?.stringValue, let created = time("created"), let updated = time("updated"),
      let expires = time("expires"), let started = time("started")
    else { throw StoreError.damaged("an entry of identity-accesslist cannot be read: delete it") }
    self.role = role
    nonce = record?["nonce"]?.stringValue.map { SecretBytes(copying: $0.utf8) }
    self.created = created
    self.updated = updated
    self.expires = expires
    self.started = started
  }

  var encoded: [UInt8] {
    var record: JSONObject = [
      "role": .string(role), "created": .string(created.rfc3339), "updated": .string(updated.rfc3339),
      "expires": .string(expires.rfc3339), "started": .string(started.rfc3339),
    ]
    if let nonceText { record["nonce"] = .string(nonceText) }
    return JSONText(record).bytes
  }

  private var nonceText: String? { nonce?.withBytes { String(decoding: $0, as: UTF8.self) } }

  var responseFields: JSONObject {
    [
      "role": .string(role), "client_nonce": .string(nonceText ?? ""), "creation_time": .string(created.rfc3339),
      "disallow_reauthentication": .bool(nonce == nil), "pending_time": .string(started.rfc3339),
      "expiration_time": .string(expires.rfc3339), "last_updated_time": .string(updated.rfc3339),
    ]
  }

  /// Checks a further login of the machine.
  /// - Parameter started: the time in its document.
  mutating func admit(
    nonce given: SecretBytes?, started: Timestamp, allowsMigration: Bool
  ) throws(EngineError) {
    guard let nonce else { throw .invalid("reauthentication is disabled") }
    if started < self.started {
      throw .invalid("instance meta-data is older than the one used for previous login")
    }
    if given != nonce {
      guard allowsMigration else { throw .invalid("client nonce mismatch") }
      guard started > self.started else {
        throw .invalid("client nonce mismatch and instance meta-data incorrect")
      }
      // The programs on the new host do not know the old one.
      self.nonce = given
    }
    self.started = started
  }
}
