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

  /// Warnings about settings that do not protect logins.
  var ignoredSettings: [String] {
    let isUsed = directory.account != nil || directory.searchesAnonymously
    let hasFilter = !directory.userFilter.isEmpty && directory.userFilter != LDAPConfiguration.defaultUserFilter
    let filter = "userfilter has no effect without binddn and bindpass, or discoverdn: it keeps nobody from logging in"
    return directory.ignoredTLSSettings + (hasFilter && !isUsed ? [filter] : [])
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
