package import CommandFramework
package import JSONText
package import KVRotation
internal import Primitives
package import Rotations

/// Performs the steps of a secret's rotation by running the programs that the user names on the command line.
package struct ProgramVendor: Vendor {
  private static let field: Flag<String> = Flag(
    "field", "Store the output in this field and keep the others. Without it, the output is a JSON object.")
  private static let apply: Flag<String> = Flag<String>(
    "apply", "Shell command that sets the new value in the other system. It gets the data as JSON. Needs -check."
  ).protecting
  private static let check: Flag<String> = Flag<String>(
    "check", "Shell command that tests the new value, which it gets as JSON. If it fails, nothing is published."
  ).protecting
  private static let revoke: Flag<String> = Flag<String>(
    "revoke", "Shell command that revokes the value that it gets as JSON: the old one, or a new one that has failed."
  ).protecting
  package static var flags: [any AnyFlag] { [field, apply, check, revoke] }

  private let call: Invocation
  package let traits: VendorTraits

  package init(_ call: Invocation) throws(CommandFailure) {
    self.call = call
    let applies = !call[Self.apply].isEmpty
    let checks = !call[Self.check].isEmpty
    let revokes = !call[Self.revoke].isEmpty
    if applies, !checks { throw .local("-apply needs -check, which proves the new value") }
    var traits = VendorTraits(
      kind: applies ? .password : .key(canRevoke: revokes), check: applies ? .login : checks ? .program : .absent,
      revokes: revokes, fields: call[Self.field].isEmpty ? [] : [call[Self.field]])
    if checks {
      traits.checkedFields = traits.fields
      traits.revokedFields = traits.fields
    }
    traits.forcingCommand = "coffer kv rotate -force …"
    self.traits = traits
  }

  package func prepare(secret: JSONObject) throws(RotationError) {
    // A password rotation (`-apply`) needs an existing value in the KV secret. After a typo in the path or field, the
    // new password would be stored in the wrong place, and consumers would keep one that no longer works.
    guard traits.kind == .password, secret.isEmpty || traits.fields.contains(where: { secret[$0] == nil }) else {
      return
    }
    throw .failed("Nothing was changed: -apply replaces a value, but there is none. Check the path and -field")
  }

  package func makeValue(secret: JSONObject) -> NewValue {
    let output: String
    switch call.environment.runWords(Array(call.arguments.dropFirst()), "") {
    case .failure(let error):
      call.warn(error.description)
      let reason = "The command failed, so the secret was not changed"
      // A program that has started may have created a key before it failed.
      return error.isNotFound ? .failed(.refused(reason)) : .unreadable(reason: reason, response: nil)
    case .success(let text): output = text.trimmingWhitespace()
    }
    if output.isEmpty {
      return .unreadable(reason: "The command printed nothing, so the secret was not changed", response: nil)
    }
    if let field = traits.fields.first { return .made([field: .string(output)]) }
    guard let object = (try? JSONParser.parse(Array(output.utf8)))?.objectValue, !object.isEmpty else {
      return .unreadable(
        reason: "The command did not print a JSON object. Use -field to store its output in a field", response: output)
    }
    return .made(object)
  }

  package func apply(_ data: JSONObject, secret: JSONObject) -> ChangeResult {
    succeeds(Self.apply, data) ? .accepted : .unknown("the command of -apply failed")
  }

  package func check(_ data: JSONObject, secret: JSONObject, as subject: CheckSubject) -> Verification {
    if succeeds(Self.check, data, isQuiet: subject == .old || subject == .other) { return .works }
    return .wrong(subject == .new ? "the check of the new value failed" : "the command of -check failed")
  }

  package func revoke(_ data: JSONObject, secret: JSONObject) -> ChangeResult {
    succeeds(Self.revoke, data) ? .accepted : .unknown("the command of -revoke failed")
  }

  private func succeeds(_ flag: Flag<String>, _ data: JSONObject, isQuiet: Bool = false) -> Bool {
    guard case .failure(let error) = call.environment.runWords(["/bin/sh", "-c", call[flag]], JSONText(data).string)
    else {
      return true
    }
    if isQuiet { return false }
    let values = data.members.compactMap(\.value.stringValue).filter { $0.utf8.count >= 8 }
    call.warn(values.reduce(error.description) { $0.replacing($1, with: "***") })
    return false
  }
}
