internal import EngineAPI
internal import Primitives

/// How a built-in auth method finds the policies of a login.
package enum AuthMethodLayout: Sendable {
  case userpass, appRole, kubernetes, ldap, github, token
  /// Roles for which another system vouches. The alias has the last one in its metadata.
  case roles(folder: String, metadataKey: String)

  /// Nil for an unknown type, and for a plugin.
  package init?(_ mount: Mount) {
    guard mount.hasEngine, mount.engine.external == nil, mount.type.mountClass == .auth else { return nil }
    self.init(type: mount.type.name)
  }

  init?(type: String) {
    switch type {
    case "userpass": self = .userpass
    case "approle": self = .appRole
    case "kubernetes": self = .kubernetes
    case "ldap": self = .ldap
    case "github": self = .github
    case "token": self = .token
    case "cert": self = .roles(folder: "certs/", metadataKey: "cert_name")
    case "jwt", "oidc", "aws", "azure", "gcp": self = .roles(folder: "role/", metadataKey: "role")
    default: return nil
    }
  }

  /// The folder of the roles with which clients log in. Nil if the method has none.
  package var roleFolder: String? {
    switch self {
    case .appRole, .kubernetes: "role/"
    case .roles(let folder, _): folder
    case .userpass, .ldap, .github, .token: nil
    }
  }
}
