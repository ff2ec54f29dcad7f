package import EngineAPI
package import Identity
package import JSONText
internal import Primitives

/// Whether programs or people log in with a role, or as an entity.
package enum Audience: String, Sendable {
  case programs, people, unknown

  private static let claimsOfPeople: StringSet = ["email", "name", "preferred_username", "upn", "username"]

  /// - Parameter role: the fields of the role, which are only asked for where they matter.
  package init(methodType: String, role: () -> JSONObject?) {
    switch methodType {
    case "approle", "aws", "azure", "gcp": self = .programs
    case "userpass", "ldap", "github": self = .people
    case "kubernetes": self = role()?["shared_account"] == true ? .people : .programs
    case "jwt", "oidc": self = role().map(Self.init(jwtRole:)) ?? .unknown
    default: self = .unknown
    }
  }

  /// People, too, can log in with a token of their provider, and without a browser.
  private init(jwtRole role: JSONObject) {
    let mayBePerson =
      role["groups_claim"]?.stringValue?.isEmpty == false
      || Self.claimsOfPeople.contains(role["user_claim"]?.stringValue ?? "")
    self = role["role_type"] != "jwt" ? .people : mayBePerson ? .unknown : .programs
  }
}

/// Finds the audience of entities from their aliases. It reads each role once.
package struct EntityAudiences {
  private let namespace: Namespace
  private let call: Call
  /// By the accessor of the mount, and then by the role.
  private var known: StringMap<StringMap<Audience>> = [:]

  package init(_ call: Call) throws {
    namespace = try call.namespace
    self.call = call
  }

  package mutating func audience(of entity: Entity) -> Audience {
    let all = entity.aliases.map { audience(of: $0) }
    if all.contains(.people) { return .people }
    return all.isEmpty || all.contains(.unknown) ? .unknown : .programs
  }

  private mutating func audience(of alias: Alias) -> Audience {
    let role = alias.metadata?["role"] ?? ""
    if let audience = known[alias.mountAccessor]?[role] { return audience }
    var audience = Audience.unknown
    if let mount = namespace.mounts.mount(accessor: alias.mountAccessor), let layout = AuthMethodLayout(mount) {
      audience = Audience(methodType: mount.type.name) { [namespace, call] in
        guard case .roles(let folder, _) = layout, !role.isEmpty, !role.contains("/") else { return nil }
        return try? namespace.ask(.read, mount.entry.requestPath + folder + role, for: call)
      }
    }
    known[alias.mountAccessor, default: [:]][role] = audience
    return audience
  }
}
