package import JSONText
package import Primitives
package import Rotations

/// The external system whose credential a rotation replaces. Its definition comes from the command line or from files,
/// never from the server. The failure reasons that it returns are stored on the server, so they must not quote HTTP
/// responses or the output of programs.
package protocol Vendor {
  var traits: VendorTraits { get }

  /// Throws before anything changes if the rotation could not succeed. It sends nothing to the vendor.
  func prepare(secret: JSONObject) throws(RotationError)
  func makeValue(secret: JSONObject) -> NewValue

  // In `apply`, `check` and `revoke`, `data` is the whole secret with the credential to set, test or revoke merged in,
  // and `secret` is the secret as consumers currently get it.
  func apply(_ data: JSONObject, secret: JSONObject) -> ChangeResult
  func check(_ data: JSONObject, secret: JSONObject, as subject: CheckSubject) -> Verification
  func revoke(_ data: JSONObject, secret: JSONObject) -> ChangeResult
}

/// What is known about a vendor before it is called.
package struct VendorTraits {
  /// What the check does with a value, which decides which values may be tried.
  package enum Check: Equatable {
    /// There is none, and every value counts as working.
    case absent
    /// The user's program may put the value into effect, so it gets only values that should work.
    case program
    /// A login with a password. Failed logins can lock the account, so as few as possible are tried.
    case login
    /// A request that only tests the value, so any value can be tried.
    case request
  }

  package var kind: Rotation.Kind
  package var check: Check
  package var revokes: Bool
  /// The fields that the rotation replaces. Empty if they are known only once the new value has been created.
  package var fields: [String]
  /// The fields that the check uses, and those by which a revocation names the key. Empty if they are not known.
  package var checkedFields: [String] = []
  package var revokedFields: [String] = []
  /// The interval of a rotation that a file declares. Nil for a rotation with programs.
  package var interval: TimeSpan?
  /// The command that rotates although the stored value fails its check.
  package var forcingCommand: String = ""

  package init(kind: Rotation.Kind, check: Check, revokes: Bool, fields: [String]) {
    self.kind = kind
    self.check = check
    self.revokes = revokes
    self.fields = fields
  }

  var isDeclared: Bool { interval != nil }
  /// Whether anything can be done about a replaced value. Otherwise the journal does not remember values.
  var followsValues: Bool { revokes || check == .login || check == .request }
  /// Whether a value that passes the check is proven to be the key that a revocation would name.
  var checkCoversRevocation: Bool { !revokedFields.isEmpty && revokedFields.allSatisfy { checkedFields.contains($0) } }

  /// Whether a value has the fields of this rotation. Several rotations can replace different fields of one secret,
  /// and they share its journal.
  func concerns(_ value: JSONObject) -> Bool { fields.isEmpty || value.names.sorted() == fields.sorted() }
}

/// Which value a check tries. A vendor can need a moment until a new key works, or until an old one stops working.
package enum CheckSubject: Equatable {
  case new, stored
  /// A value that has just been replaced or revoked.
  case old
  /// A leftover, or a random value.
  case other
}

package enum NewValue {
  case made(JSONObject)
  case failed(ChangeResult)
  /// The external service's response to a request for a key is missing, or not in the expected form. A valid new key may
  /// exist.
  case unreadable(reason: String, response: String?)
}
