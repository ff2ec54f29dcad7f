internal import EngineAPI
internal import Primitives

/// All auth methods and secrets engines of Vault. Those that no `EngineType` of this program registers are the
/// unsupported ones, so adding an engine needs no change here.
enum VaultTypes {
  private static let authMethods: StringSet = [
    "alicloud", "approle", "aws", "azure", "cert", "cf", "gcp", "github", "jwt", "kerberos", "kubernetes", "ldap",
    "oci", "oidc", "okta", "pcf", "radius", "saml", "scep", "spiffe", "userpass",
  ]
  private static let secretsEngines: StringSet = [
    "ad", "alicloud", "aws", "azure", "consul", "database", "gcp", "gcpkms", "keymgmt", "kmip", "kubernetes", "kv",
    "ldap", "mongodbatlas", "nomad", "openldap", "pki", "rabbitmq", "ssh", "terraform", "totp", "transform", "transit",
  ]

  /// The error for a type that is not registered. If Vault has the type, it says so, because the name is not a typo.
  /// - Parameter isRoot: whether the mount would be in the root namespace.
  static func notRegistered(_ name: String, _ mountClass: MountClass, isRoot: Bool) -> EngineError {
    let kind = mountClass == .auth ? "auth method" : "secrets engine"
    let isKnown = (mountClass == .auth ? authMethods : secretsEngines).contains(name)
    let hints = [
      isKnown ? "this \(kind) is not built into Coffer, and needs its plugin" : nil,
      isRoot ? nil : "only the root namespace can mount plugins",
    ].compactMap { $0 }
    let explanation = hints.isEmpty ? "" : " (\(hints.joined(separator: "; ")))"
    return .invalid("plugin not found in the catalog: \(name)\(explanation)")
  }
}
