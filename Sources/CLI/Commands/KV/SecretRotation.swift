package import Client
package import CommandFramework
internal import JSONText
internal import Primitives

/// Replaces the value of a secret by what a program prints. The programs come from the command line, never from the
/// server.
package struct SecretRotation {
  let target: KVPath
  let client: APIClient
  let call: Invocation
  /// Prints the new value.
  let program: [String]
  /// The field for the program's output. Empty if it prints a JSON object.
  let field: String
  /// Commands of the shell that get the new or the old value as JSON. Empty for none.
  let check: String
  let revoke: String
  /// Whether a JSON object of the program replaces fields that it lacks, too.
  let replacesAllFields: Bool

  package init(
    target: KVPath, client: APIClient, call: Invocation, program: [String], field: String, check: String,
    revoke: String, replacesAllFields: Bool = false
  ) {
    self.target = target
    self.client = client
    self.call = call
    self.program = program
    self.field = field
    self.check = check
    self.revoke = revoke
    self.replacesAllFields = replacesAllFields
  }

  package struct Result {
    /// 0 if there was none.
    package let oldVersion: Int64
    package let newVersion: Int64
  }

  /// Stores the new value, checks it, and then revokes the old one. If the check fails, the old value becomes the
  /// newest version again.
  package func run() throws(CommandFailure) -> Result {
    let path = target.api("data")
    let current = try call.attempt("Error reading \(path)") { () throws(APIError) in try client.read(path) }
    let old = current?.data?["data"]?.objectValue
    let oldVersion = current?.data?["metadata"]?["version"]?.int64Value ?? 0
    let new = try newValue(replacing: old)
    if new == old { throw .local("The command printed the old value, so the secret was not changed") }
    let newVersion = try write(new, after: oldVersion)
    let stored = try call.attempt("Error reading \(path)") { () throws(APIError) in
      try client.read(path, query: [("version", String(newVersion))])
    }
    guard stored?.data?["data"]?.objectValue?.sorted == new.sorted else {
      throw .remote("\(path) does not contain the new value, although it was written. The old key was not revoked.")
    }
    if !check.isEmpty, case .failure(let error) = shell(check, new) {
      guard let old else { throw .remote("The check of the new value failed: \(error)") }
      let restored = try write(old, after: newVersion)
      let advice =
        revoke.isEmpty ? "" : "\nThe new key was not revoked. Revoke it yourself: version \(newVersion) has it."
      throw .remote(
        "The check of the new value failed, so version \(restored) has the old one again: \(error)\(advice)")
    }
    if !revoke.isEmpty, let old, case .failure(let error) = shell(revoke, old) {
      throw .remote(
        "Version \(newVersion) has the new value, but the old key could not be revoked. Revoke it yourself: \(error)")
    }
    return Result(oldVersion: oldVersion, newVersion: newVersion)
  }

  private func newValue(replacing old: JSONObject?) throws(CommandFailure) -> JSONObject {
    let output: String
    switch call.environment.runWords(program, "") {
    case .failure(let error): throw .local("The command failed, so the secret was not changed: \(error)")
    case .success(let text): output = text.trimmingWhitespace()
    }
    if output.isEmpty { throw .local("The command printed nothing, so the secret was not changed") }
    if field.isEmpty {
      guard let object = (try? JSONParser.parse(Array(output.utf8)))?.objectValue, !object.isEmpty else {
        throw .local("The command did not print a JSON object. Use -field to store its output in a field")
      }
      var new = replacesAllFields ? [:] : old ?? [:]
      for member in object.members { new[member.name] = member.value }
      return new
    }
    var new = old ?? [:]
    new[field] = .string(output)
    return new
  }

  /// - Throws: if somebody else has written the secret in the meantime.
  private func write(_ data: JSONObject, after version: Int64) throws(CommandFailure) -> Int64 {
    let path = target.api("data")
    let written = try call.attempt("Error writing data to \(path)") { () throws(APIError) in
      try client.put(path, ["data": .object(data), "options": ["cas": .int(version)]])
    }
    guard let number = written?.data?["version"]?.int64Value else {
      throw .remote("Error writing data to \(path): the response contains no version")
    }
    return number
  }

  private func shell(_ command: String, _ data: JSONObject) -> Swift.Result<String, FileError> {
    call.environment.runWords(["/bin/sh", "-c", command], String(decoding: JSONText(data).bytes, as: UTF8.self))
  }
}

/// Flags of the commands that rotate secrets.
package enum RotationFlags {
  package static var field: Flag<String> {
    Flag("field", "Store the output in this field and keep the others. Without it, the output is a JSON object.")
  }
  package static var check: Flag<String> {
    Flag("check", "Shell command that tests the new value, which it gets as JSON. If it fails, the old value returns.")
  }
  package static var revoke: Flag<String> {
    Flag("revoke", "Shell command that revokes the old value, which it gets as JSON. Runs after the check.")
  }
}
