internal import DirectoryAccess
internal import EngineAPI
internal import Primitives
internal import TokenParameters

/// The settings of a mount: those of the directory, and those of the tokens.
@dynamicMemberLookup
struct MethodConfiguration: Record {
  static let key = "config"

  var directory = LDAPConfiguration()
  var token = TokenParameters()
  /// `BindAccount` writes it.
  var lastRotation: String = ""

  subscript<Value>(dynamicMember path: KeyPath<LDAPConfiguration, Value>) -> Value { directory[keyPath: path] }

  static let schema: RecordSchema<MethodConfiguration> = RecordSchema("the configuration") { config in
    config.include(\.directory)
    config.state(\.lastRotation, BindAccount.lastRotationMember).stored(.unlessDefault)
    LDAPConfiguration.refuseSchedule(in: config, rotationPath: "config/rotate-root")
    config.rule { config, call in
      config.directory.userAttribute = config.userAttribute.lowercased()
      if config.passwordSchema.isEmpty { config.directory.passwordSchema = LDAPConfiguration().passwordSchema }
      try config.directory.checkFilters(in: call)
    }
    config.contradiction(
      "userfilter", "with a direct bind", cure: "set binddn and bindpass, or discoverdn=true"
    ) {
      $0.account == nil && !$0.searchesAnonymously
        && !["", LDAPConfiguration.defaultUserFilter].contains($0.userFilter)
    }
    config.contradiction(
      "groupfilter", beside: ["groupdn"], "without a placeholder for the user",
      cure: "use {{.UserDN}} or {{.Username}} in it, or every user gets the same groups below groupdn"
    ) { !$0.groupBase.isEmpty && !$0.usesTokenGroups && $0.isGroupFilterSameForAll }
    config.include(\.token, storedAs: "token")
  }
}
