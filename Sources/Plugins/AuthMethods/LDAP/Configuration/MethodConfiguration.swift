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

  subscript<Value>(dynamicMember path: KeyPath<LDAPConfiguration, Value>) -> Value { directory[keyPath: path] }

  /// Filters that look as if they kept somebody out, and do not.
  var contradictions: [Contradiction] {
    var found: [Contradiction] = []
    if directory.account == nil, !directory.searchesAnonymously,
      !["", LDAPConfiguration.defaultUserFilter].contains(directory.userFilter)
    {
      found.append(
        Contradiction(
          field: "userfilter", value: directory.userFilter,
          reason: "userfilter keeps nobody out with a direct bind: set binddn and bindpass, or discoverdn=true"))
    }
    if !directory.groupBase.isEmpty, !directory.usesTokenGroups, directory.isGroupFilterSameForAll {
      found.append(
        Contradiction(
          field: "groupfilter", value: directory.groupFilter,
          reason: "groupfilter gives every user the same groups below groupdn: use {{.UserDN}} or {{.Username}} in it"))
    }
    return found
  }

  static let schema: RecordSchema<MethodConfiguration> = RecordSchema("the configuration") { config in
    config.include(\.directory)
    LDAPConfiguration.refuseSchedule(in: config, rotationPath: "config/rotate-root")
    config.rule { config, call in
      config.directory.userAttribute = config.userAttribute.lowercased()
      if config.passwordSchema.isEmpty { config.directory.passwordSchema = LDAPConfiguration().passwordSchema }
      try config.directory.checkFilters(in: call)
    }
    config.include(\.token, storedAs: "token")
  }
}
