internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

private enum Fields {
  static let policy = Field.string("policy", "The policy: a length and rules with character sets.")
  static let entropy = Field.string("entropy_source", "`platform` or `seal`. Both use the generator of the system.")
  static let name = Field.string("name", "The policy's name.")
}

extension SystemEngine {
  static let passwordPolicyRoutes: [Route<SystemEngine>] = [
    Route("policies/password/", summary: "List the password policies", [.list: { try passwordNames($1) }]),
    Route(
      "policies/password/{name...}", traits: .replacesObject,
      fields: [Fields.name.description, Fields.policy.description, Fields.entropy.description],
      summary: "Read, write and delete a password policy, or generate a password (below /generate)",
      [
        .read: { try readPasswordPolicy($1) }, .update: { try writePasswordPolicy($1) },
        .delete: { try deletePasswordPolicy($1) },
      ]),
  ]

  private static let generate = "/generate"

  private static func passwordNames(_ call: Call) throws -> Reply {
    .keys(try call.namespace.passwordPolicies.names())
  }

  private static func readPasswordPolicy(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let namespace = try call.namespace
    var name = call.capture("name")
    let generates = name.hasSuffix(generate)
    if generates { name = String(name.dropLast(generate.utf8.count)) }
    guard let text = try namespace.passwordPolicies.text(name) else {
      throw EngineError.list(status: 404, ["policy does not exist"])
    }
    guard generates else {
      let source = try namespace.passwordPolicies.entropySource(name)
      return .data(
        source.isEmpty ? ["policy": .string(text)] : ["entropy_source": .string(source), "policy": .string(text)])
    }
    do {
      return .data(["password": .string(try PasswordPolicy(text: text).generate(state.random))])
    } catch {
      throw EngineError.list(status: 500, [error.description])
    }
  }

  private static func writePasswordPolicy(_ call: Call) throws -> Reply {
    let state = try call.active.state
    let namespace = try call.namespace
    let name = call.capture("name")
    guard !name.hasSuffix(generate) else { throw EngineError.unsupportedOperation }
    guard let input = try call[Fields.policy], !input.isEmpty else {
      throw EngineError.list(status: 400, ["missing policy"])
    }
    let text: String
    do { text = try PolicyText.decoded(input) } catch { throw EngineError.list(status: 400, [error.description]) }
    let source = try call[Fields.entropy] ?? ""
    guard ["", "seal", "platform"].contains(source) else {
      throw EngineError.list(status: 400, ["unsupported entropy source \(source)"])
    }
    do {
      // Generate a password to detect an unsatisfiable policy now.
      _ = try PasswordPolicy(text: text).generate(state.random)
    } catch {
      throw EngineError.list(status: 400, [error.description])
    }
    try namespace.passwordPolicies.put(name, text: text, entropySource: source)
    return .none
  }

  private static func deletePasswordPolicy(_ call: Call) throws -> Reply {
    let name = call.capture("name")
    guard !name.hasSuffix(generate) else { throw EngineError.unsupportedOperation }
    try call.namespace.passwordPolicies.delete(name)
    return .none
  }
}
