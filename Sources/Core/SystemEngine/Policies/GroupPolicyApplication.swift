internal import EngineAPI
internal import JSONText
internal import Primitives

private enum Fields {
  static let mode: Field<String> = Field.string(
    "group_policy_application_mode", "Only `within_namespace_hierarchy` is supported.", required: true)
}

extension SystemEngine {
  /// With Vault's other mode, `any`, policies would reach sideways.
  private static let groupPolicyMode: String = "within_namespace_hierarchy"

  static let groupPolicyRoutes: [Route<SystemEngine>] = [
    Route(
      "config/group-policy-application", fields: [Fields.mode.description],
      summary: "In which namespaces the policies of groups apply",
      [
        .read: { _, _ in .data([Fields.mode.name: .string(groupPolicyMode)]) },
        .update: { _, call in
          if try call.required(Fields.mode) == groupPolicyMode { return .none }
          throw EngineError.invalid(
            "the only mode is \"\(groupPolicyMode)\": a token works in its own namespace and in those below it")
        },
      ])
  ]
}
