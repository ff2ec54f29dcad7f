internal import AccessPolicy
internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PolicyListCommand: Command {
  let words = ["policy", "list"]
  let synopsis = "List the policies"
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let client = try call.client()
    let secret = try call.attempt("Error listing policies") { () throws(APIError) in
      try client.list("sys/policies/acl")
    }
    let names = secret?.data?["keys"]?.arrayValue ?? secret?.data?["policies"]?.arrayValue ?? []
    if !output.isTable { return output.structured(.array(names)) }
    for name in names.compactMap(\.stringValue) { output.line(name) }
  }
}

struct PolicyReadCommand: Command {
  let words = ["policy", "read"]
  let synopsis = "Print a policy"
  let usage = "NAME"
  let details = """
        $ coffer policy read team > team.hcl
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.policy]
  let sharedFlags: SharedFlags = [.client, .format, .field]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let name = PolicyName.normalized(call.argument(0))
    let client = try call.client()
    let secret = try call.attempt("Error reading policy named \(name)") { () throws(APIError) in
      try client.read("sys/policies/acl/\(name)")
    }
    let rules = secret?.data?["policy"]?.stringValue ?? secret?.data?["rules"]?.stringValue ?? ""
    if rules.isEmpty { throw .remote("No policy named: \(name)") }
    if !output.field.isEmpty { return try output.value(of: output.field, in: ["policy": .string(rules)]) }
    if !output.isTable { return output.structured(["policy": .string(rules)]) }
    output.line(rules.trimmingWhitespace())
  }
}

struct PolicyWriteCommand: Command {
  let words = ["policy", "write"]
  let synopsis = "Upload a policy from a file"
  let usage = "NAME FILE"
  let details = """
    Creates or replaces a policy. The file "-" is standard input. Warns of a rule for KV
    version 2 that lacks data/, and so grants or protects nothing.

        $ coffer policy write team team.hcl
        $ echo 'path "secret/data/team/*" { capabilities = ["read"] }' | coffer policy write team -
    """
  let arity = Arity.exactly(2)
  let argumentKinds: [ArgumentKind] = [.policy, .file]

  func run(_ call: Invocation) throws(CommandFailure) {
    let typed = call.argument(0)
    let name = PolicyName.normalized(typed)
    let rules = try call.policyText(inFile: call.argument(1))
    let policy = try? Policy(name: name, text: rules)
    // A script notices a grant without effect, but not a deny.
    let client = call.askingForHints(try call.client(), always: policy?.outlines.contains(where: \.denies) == true)
    let secret = try call.attempt("Error uploading policy") { () throws(APIError) in
      try client.put("sys/policies/acl/\(name)", ["policy": .string(rules)])
    }
    for path in policy?.literalStarPaths ?? [] {
      call.warn("path \"\(path)\": * is a wildcard only at the end. Use + for one path segment.")
    }
    if name != typed { call.warn("Policy name was converted from \"\(typed)\" to \"\(name)\"") }
    if let secret { try call.output().warnings(of: secret) }
    call.print("Success! Uploaded policy: \(name)")
  }
}

struct PolicyDeleteCommand: Command {
  let words = ["policy", "delete"]
  let synopsis = "Delete a policy"
  let usage = "NAME"
  let details = """
    Tokens with this policy lose its permissions immediately. The exit status is 0 even if the
    policy does not exist.

        $ coffer policy delete team
    """
  let arity = Arity.exactly(1)
  let argumentKinds: [ArgumentKind] = [.policy]

  func run(_ call: Invocation) throws(CommandFailure) {
    let name = PolicyName.normalized(call.argument(0))
    let client = try call.client()
    let result = try call.attempt("Error deleting \(name)") { () throws(APIError) in
      try client.change(APIRequest("DELETE", "sys/policies/acl/\(name)"))
    }
    call.print(result.isUnchanged ? "Nothing was deleted." : "Success! Deleted policy: \(name)")
  }
}

extension Invocation {
  /// The file "-" is standard input.
  func policyText(inFile path: String) throws(CommandFailure) -> String {
    let bytes: [UInt8]
    if path == "-" {
      bytes = try input()
    } else {
      do throws(FileError) {
        bytes = try environment.files.read(environment.expanded(path)).get()
      } catch {
        throw .remote("Error opening policy file: \(error)")
      }
    }
    do throws(FileError) { return try TextFile.hcl(bytes) } catch { throw .remote("Error reading policy: \(error)") }
  }
}

private enum PolicyName {
  /// Policy names are case-insensitive.
  static func normalized(_ text: String) -> String { text.trimmingWhitespace().lowercased() }
}
