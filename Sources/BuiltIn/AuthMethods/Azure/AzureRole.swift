internal import EngineAPI
internal import JSONText
internal import Primitives
internal import TokenParameters

/// The stored record of a role: which identities can log in, and what tokens they get.
struct AzureRole: Record {
  /// The restrictions of a role. An identity must fulfil all that are set.
  enum Bound: String, CaseIterable {
    case principals = "bound_service_principal_ids"
    case groups = "bound_group_ids"
    case subscriptions = "bound_subscription_ids"
    case resourceGroups = "bound_resource_groups"
    case scaleSets = "bound_scale_sets"
  }

  var bounds: NamedLists<Bound> = NamedLists()
  var token = TokenParameters()

  static let schema: RecordSchema<Self> = RecordSchema("a role") { role in
    func bound(_ bound: Bound, _ help: String) {
      role.field(\.bounds[bound], bound.rawValue, help).withoutEmptyItems().nullIfEmpty().stored(.never)
    }
    role.state(\.bounds, "bounds").essential()
    bound(.principals, "The service principals (object IDs) that can log in. * admits all of the tenant.")
    bound(.groups, "The groups (object IDs), one of which must contain the identity.")
    bound(.subscriptions, "The subscriptions to which the machine must belong.")
    bound(.resourceGroups, "The resource groups to which the machine must belong.")
    bound(.scaleSets, "The scale sets to which the machine must belong.")

    let locations: Field<[String]> = .commaStrings("bound_locations", "Not supported: tokens do not name a location.")
    role.show(locations.name) { _ in JSONValue.null }
    role.rule(reading: [locations.description]) { _, call in
      guard try (call[locations] ?? []).allSatisfy(\.isEmpty) else {
        throw EngineError.invalid("bound_locations is not supported: use bound_resource_groups")
      }
    }
    role.include(
      \.token, TokenParameters.schema(legacyNames: [.policies, .ttl, .maxTTL, .period, .numberOfUses], isRole: true),
      storedAs: "token")
    role.rule { role, _ in
      if role.bounds.isEmpty {
        throw EngineError.invalid("must have at least one bound constraint when creating/updating a role")
      }
    }
  }

  /// The first restriction that the identity does not fulfil. Nil if it can log in.
  func violation(by identity: ManagedIdentity) -> Bound? {
    let resource = identity.resource
    return Bound.allCases.first { bound in
      let allowed = bounds[bound]
      if allowed.isEmpty { return false }
      switch bound {
      case .principals: return !allowed.contains(identity.objectID) && allowed != ["*"]
      case .groups: return !identity.groups.contains { allowed.contains($0) }
      case .subscriptions: return !Self.contains(allowed, resource?.subscription)
      case .resourceGroups: return !Self.contains(allowed, resource?.group)
      case .scaleSets: return !Self.contains(allowed, resource?.scaleSet)
      }
    }
  }

  /// - Parameter name: in lower case.
  private static func contains(_ allowed: [String], _ name: String?) -> Bool {
    name.map { name in allowed.contains { $0.lowercased() == name } } ?? false
  }
}

extension AzureMethod {
  static let roleRoutes: [Route<AzureMethod>] = [
    Route("role/", summary: "List the roles").listing(\.roles, paged: true),
    Route(
      "role/{name}", fields: [.name("The name of the role. Case-insensitive.")],
      summary: "Read, write and delete a role", help: "A write changes only the fields that it contains."
    ).storing(\.roles),
  ]
}
