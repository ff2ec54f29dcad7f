internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives

struct PolicyCheckCommand: Command {
  let words: [String] = ["policy", "check"]
  let synopsis: String = "Find rules that can never match on this server"
  let usage: String = "FILE"
  let details: String = """
    Compares the rules with the mounts that you may see, and stores nothing. Finds paths of KV
    version 2 without data/, paths without a mount or route, and capabilities that a path has no use
    for. The exit status is 2 if it finds any, or cannot check a rule. The file "-" is standard input.

        $ coffer policy check team.hcl
        $ coffer policy read team | coffer policy check -

    A finding has one of these kinds. The rule

    - names a path of KV version 2 without data/ (missing_data).
    - matches no mount, or no route of its engine (no_mount, no_route).
    - grants something that its paths do not support, such as read on pki/issue/web (unused_capability).
    - is outside the mounts that the caller may see, or beyond 512 bytes, 1,000 rules or 2 seconds
    (unchecked).
    - is in the mount of a plugin, whose paths the server does not know (unchecked_plugin). Nothing can
    change that, so this kind alone does not make the command fail.
    """
  let arity: Arity = .exactly(1)
  let argumentKinds: [ArgumentKind] = [.file]
  let sharedFlags: SharedFlags = [.client, .format]

  func run(_ call: Invocation) throws(CommandFailure) {
    let output = try call.output()
    let rules = try call.policyText(inFile: call.argument(0))
    let client = try call.client()
    let response = try call.attempt("Error checking policy") { () throws(APIError) in
      try client.post("sys/policies/check", ["policy": .string(rules), "check_paths": true])?.data ?? [:]
    }
    if !output.isTable { output.structured(.object(response)) }
    guard response["valid"] == true else { throw .remote(response["error"]?.stringValue ?? "The policy is invalid") }
    guard let findings = response["findings"]?.arrayValue else {
      throw .remote("This server is too old to check paths")
    }
    let lines =
      (response["warnings"]?.arrayValue ?? []).compactMap(\.stringValue)
      + findings.map { "Line \($0["line"]?.int64Value ?? 0): \($0["text"]?.stringValue ?? "")" }
    if output.isTable { output.line(lines.isEmpty ? "Success! Every rule can match." : lines.joined(separator: "\n")) }
    let count = lines.count - findings.count { $0["kind"] == "unchecked_plugin" }
    if count > 0 { throw .remote("Rules that need attention: \(count)") }
  }
}
