package import CommandFramework
package import JSONText
internal import Primitives
package import Rotations

/// The external system whose credential a rotation replaces. Its definition comes from the command line or from files,
/// never from the server. The failure reasons that it returns are stored on the server, so they must not quote HTTP
/// responses or the output of programs.
package protocol Vendor {
  var kind: Rotation.Kind { get }
  var checks: Bool { get }
  var revokes: Bool { get }
  /// The fields of the secret that the rotation replaces. Empty if they are known only once the new credential has been
  /// created.
  var fields: [String] { get }

  /// Checks the preconditions of a rotation, and throws before anything changes if the rotation could not succeed.
  mutating func prepare(secret: JSONObject) throws(CommandFailure)
  mutating func makeValue(secret: JSONObject) -> NewValue

  // In `apply`, `check` and `revoke`, `data` is the whole secret with the credential to set, test or revoke merged in,
  // and `secret` is the secret as consumers currently get it.
  mutating func apply(_ data: JSONObject, secret: JSONObject) -> ChangeResult
  /// Tests whether the external system accepts a value.
  /// - Parameter isCandidate: false for an old or revoked value, which the check must not make valid again.
  mutating func check(_ data: JSONObject, secret: JSONObject, isCandidate: Bool) -> Verification
  mutating func revoke(_ data: JSONObject, secret: JSONObject) -> ChangeResult
}

package enum NewValue {
  case made(JSONObject)
  case failed(ChangeResult)
  /// The external service's response to a request for a key may contain a valid new key, but is not in the expected
  /// form.
  case unreadable(reason: String, response: String)
}
