internal import EngineAPI
internal import LoginChecks
internal import Primitives

extension UserpassMethod {
  static let checkRoute = Route<UserpassMethod>(
    CheckRoute.path, fields: [CheckRoute.username.description.asIdentifier, CheckRoute.addressDescription],
    summary: "Check why a user cannot log in", help: "Nothing is changed, and nobody is logged in.",
    otherPaths: { _, call in try call[CheckRoute.username].map { ["users/" + $0.lowercased()] } ?? [] },
    [.update: { engine, call in try engine.check(call) }])

  private func check(_ call: Call) throws -> Reply {
    let name = try (call[CheckRoute.username] ?? "").lowercased()
    if name.isEmpty { throw EngineError.invalid("missing username") }
    let user = try users[name].get()
    var findings = [Finding("user", user != nil, expected: name, found: user == nil ? "no such user" : "exists")]
    if let user {
      findings.append(.address("client address", try CheckRoute.address(call), in: user.token.boundCIDRs))
    }
    return CheckRoute.reply(findings, lockoutName: name, accessor: context.accessor)
  }
}
