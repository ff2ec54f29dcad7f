internal import Primitives

/// The `VAULT_*` variables.
enum EnvironmentVariables {
  /// Removes white space around the values, because files that were saved on Windows add a carriage return to each
  /// value. The token stays unchanged, as in Vault's client: an invalid token is rejected when it is sent.
  static func trimmed(_ variables: StringMap<String>) -> StringMap<String> {
    var trimmed = variables
    for (name, value) in variables where name.hasPrefix("VAULT_") && name != "VAULT_TOKEN" {
      trimmed[name] = value.trimmingWhitespace()
    }
    return trimmed
  }

  /// Rejects variables with invalid values for flags. Otherwise, the command would silently ignore them.
  static func check(_ environment: CommandEnvironment, for flags: [any AnyFlag]) throws(CommandFailure) {
    for flag in flags where !flag.variable.isEmpty && flag.variable != ClientFlags.wrapTTL.variable {
      guard let text = environment.variables[flag.variable], !text.isEmpty, !flag.accepts([text]) else { continue }
      throw .remote("failed to read environment: could not parse \(environment.openBao.name(for: flag.variable))")
    }
  }
}
