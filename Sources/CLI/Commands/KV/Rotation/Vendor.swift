package import CommandFramework
package import JSONText
internal import Primitives
package import Rotations

/// The other system of a secret's rotation. It comes from the command line or from files, never from the server.
/// Reasons in its answers are stored, so they quote neither responses nor programs.
package protocol Vendor {
  var kind: Rotation.Kind { get }
  var checks: Bool { get }
  var revokes: Bool { get }
  /// Those that it replaces. Empty if only the new value tells.
  var fields: [String] { get }

  /// Fails before anything changes if the rotation could not end well.
  mutating func prepare(secret: JSONObject) throws(CommandFailure)
  mutating func makeValue(secret: JSONObject) -> NewValue

  // `data` is the whole secret, with the value that the step is about. `secret` is what consumers get.
  mutating func apply(_ data: JSONObject, secret: JSONObject) -> ChangeResult
  /// - Parameter isCandidate: false for a value that must not become valid again.
  mutating func check(_ data: JSONObject, secret: JSONObject, isCandidate: Bool) -> Verification
  mutating func revoke(_ data: JSONObject, secret: JSONObject) -> ChangeResult
}

package enum NewValue {
  case made(JSONObject)
  case failed(ChangeResult)
  /// The answer may have a valid key, but not in the expected form.
  case unreadable(reason: String, response: String)
}
