internal import EngineAPI
internal import JSONText
internal import Primitives
internal import SecretMemory

/// The stored record of a machine that has logged in.
///
/// Every program on the machine can read its identity document, and the document never expires. So the first login
/// decides who can log in again: the one who knows its nonce.
struct AccessEntry: Record {
  static let folder = "identity-accesslist/"
  static let maximumNonceBytes = 128

  /// The role of the first login.
  var role: String = ""
  /// Nil if the machine cannot log in again.
  var nonce: SecretBytes?
  var created: Timestamp = Timestamp(seconds: 0)
  var updated: Timestamp = Timestamp(seconds: 0)
  /// No token of the machine is valid after this.
  var expires: Timestamp = Timestamp(seconds: 0)
  /// The time in the document of the last login.
  var started: Timestamp = Timestamp(seconds: 0)

  static let schema: RecordSchema<Self> = RecordSchema("a machine in identity-accesslist", times: .rfc3339) { entry in
    entry.state(\.role, "role").essential().shown()
    entry.state(\.nonce, "nonce")
      .shown(as: "client_nonce") { nonce in .string(nonce?.withBytes { String(decoding: $0, as: UTF8.self) } ?? "") }
    entry.show("disallow_reauthentication") { .bool($0.nonce == nil) }
    entry.state(\.created, "created").essential().shown(as: "creation_time")
    entry.state(\.updated, "updated").essential().shown(as: "last_updated_time")
    entry.state(\.expires, "expires").essential().shown(as: "expiration_time")
    entry.state(\.started, "started").essential().shown(as: "pending_time")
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

extension AWSMethod {
  static let accessListRoutes: [Route<AWSMethod>] = [
    Route("identity-accesslist/", otherNames: ["identity-whitelist/"], summary: "List the machines that have logged in")
      .listing(\.accessList, paged: true),
    Route(
      "identity-accesslist/{instance_id}", names: .exact, otherNames: ["identity-whitelist/{instance_id}"],
      fields: [Field.string("instance_id", "The ID of the machine.").description],
      summary: "Read or delete the entry of a machine that has logged in",
      help: "After its entry is deleted, a machine can log in without the nonce of its first login."
    ).storing(\.accessList, [.read, .delete]),
  ]
}
