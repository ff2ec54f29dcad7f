internal import EngineAPI
internal import Primitives

/// The auth methods and secrets engines of Vault that Coffer does not support. Their names are not typing errors, so
/// the error message explains this.
enum UnsupportedTypes {
  private static let authMethods: StringSet = [
    "alicloud", "cf", "kerberos", "oci", "okta", "pcf", "radius", "saml", "scep", "spiffe",
  ]
  private static let secretsEngines: StringSet = [
    "ad", "alicloud", "aws", "azure", "consul", "gcp", "gcpkms", "keymgmt", "kmip", "kubernetes", "ldap",
    "mongodbatlas", "nomad", "openldap", "pki", "rabbitmq", "terraform", "transform",
  ]

  /// The text after the name in the error message. Empty for names that Vault does not have, either.
  static func explanation(_ name: String, _ mountClass: MountClass) -> String {
    switch mountClass {
    case .auth where authMethods.contains(name): " (Coffer does not have this auth method yet)"
    case .secret where secretsEngines.contains(name): " (Coffer does not have this secrets engine yet)"
    default: ""
    }
  }
}
