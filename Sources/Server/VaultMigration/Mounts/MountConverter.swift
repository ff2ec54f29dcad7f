internal import AWSEngine
internal import AWSMethod
internal import AppRoleMethod
internal import DatabaseEngine
internal import EngineAPI
internal import GCPMethod
internal import JSONText
internal import JWTMethod
internal import KVEngine
internal import Kernel
internal import KubernetesEngine
internal import LDAPEngine
internal import PKIEngine
internal import Primitives
internal import StorageAPI
internal import VaultData
internal import VaultRecords

/// Converts the data of one mount.
struct MountConverter {
  /// The types whose data can be converted. The program must also contain their engines.
  private static let secretsEngines: StringSet = [
    "kv", "transit", "totp", "ssh", "pki", "database", "kubernetes", "rabbitmq", "aws", "ldap",
  ]
  private static let authMethods: StringSet = [
    "userpass", "approle", "jwt", "oidc", "kubernetes", "ldap", "cert", "github", "aws", "gcp", "azure",
  ]

  static func convert(_ input: Input) throws {
    // Types can have the same name as auth method and as secrets engine.
    if input.mount.entry.mountClass == .auth { try convertAuthMethod(input) } else { try convertSecretsEngine(input) }
  }

  private static func convertSecretsEngine(_ input: Input) throws {
    let folder = input.folder
    let calls = input.calls
    let converted = input.converted
    switch input.mount.entry.type {
    case "kv": try convertKV(input)
    case "transit":
      try EngineSettings.transit(folder, calls, converted) {
        input.droppedKeys.contains(input.mount.path + "keys/" + $0)
      }
    case "totp": try EngineSettings.totp(folder, calls, converted)
    case "ssh": try EngineSettings.ssh(folder, calls, converted)
    case "database":
      try Database.migrate(folder, into: converted) { input.plugins.version(.database, $0, stored: $1) }
    case "pki":
      try PKI.migrate(folder, into: converted)
      try input.flush()
      try EngineSettings.pki(folder, calls, converted)
    case "kubernetes":
      try KubernetesSecrets.migrateConfiguration(folder, into: converted)
      try AccountEngineSettings.kubernetes(folder, calls, converted)
    case "rabbitmq": try AccountEngineSettings.rabbitMQ(folder, calls, converted)
    case "aws":
      try AccountEngineSettings.aws(folder, calls, converted)
      try AWSSecrets.migrateStaticRoles(folder, into: converted)
    case "ldap":
      try AccountEngineSettings.ldap(folder, calls, converted)
      try LDAPSecrets.migrateAccounts(folder, into: converted)
    default: throw MigrationError("there is no converter for the type \(input.mount.entry.type)")
    }
  }

  private static func convertAuthMethod(_ input: Input) throws {
    let folder = input.folder
    let calls = input.calls
    let converted = input.converted
    switch input.mount.entry.type {
    case "userpass": try AuthMethodSettings.userpass(folder, calls, converted)
    case "approle":
      try AuthMethodSettings.appRole(folder, calls, converted)
      try AppRole.migrateSecretIDs(folder, context: calls.context, into: converted)
    case "jwt", "oidc":
      try JWT.migrateConfiguration(folder, context: calls.context, into: converted)
      try input.flush()
      try AuthMethodSettings.jwtRoles(folder, calls, converted)
    case "kubernetes": try AuthMethodSettings.kubernetes(folder, calls, converted)
    case "ldap": try AuthMethodSettings.ldap(folder, calls, converted)
    case "cert": try AuthMethodSettings.cert(folder, calls, converted)
    case "github": try AuthMethodSettings.gitHub(folder, calls, converted)
    case "aws": try AWSLogins.migrate(folder, context: calls.context, into: converted)
    case "gcp": try GCPLogins.migrate(folder, context: calls.context, into: converted)
    case "azure": try AuthMethodSettings.azure(folder, calls, converted)
    default: throw MigrationError("there is no converter for the type \(input.mount.entry.type)")
    }
  }

  struct Input {
    let mount: VaultMount
    let folder: VaultFolder
    let calls: EngineCalls
    let converted: ConvertedData
    /// The paths of the transit keys that are left out.
    let droppedKeys: StringSet
    let plugins: VaultPlugins
    /// Writes what was converted, so that the engine can read it.
    let flush: () throws -> Void
  }

  /// Mounts that exist once, and whose data other converters read.
  static let builtin: StringSet = ["system", "cubbyhole", "identity", "token"]

  /// True if the program has no engine or no converter for the type of the mount.
  /// - Parameter engines: the engines of the program.
  static func lacks(_ mount: VaultMount, engines: [EngineType]) -> Bool {
    if builtin.contains(mount.entry.engineName) { return false }
    let isKnown = engines.contains { $0.name == mount.entry.type && $0.mountClass == mount.entry.mountClass }
    let convertible = mount.entry.mountClass == .auth ? authMethods : secretsEngines
    return !isKnown || !convertible.contains(mount.entry.type)
  }

  private static func convertKV(_ input: Input) throws {
    if input.mount.entry.options?["version"] == "2" {
      try KV.migrateVersioned(input.folder.folder(input.mount.backendUUID + "/"), into: input.converted)
    } else {
      try KV.migratePlain(input.folder, into: input.converted)
    }
  }
}
