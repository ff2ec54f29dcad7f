package import AccessPolicy
internal import Identity
internal import Primitives

extension Namespace {
  /// The policies that a token with these names and this entity would have, with the source of each rule.
  /// - Parameter entityID: empty for none.
  package func policySet(_ names: [String], entityID: String) throws -> PolicySet {
    try policySet(names, subject: entityID.isEmpty ? nil : templateSubject(entityID))
  }

  /// - Parameter subject: the values for templates.
  package func policySet(_ names: [String], subject: TemplateSubject?) throws -> PolicySet {
    var policies: [Policy] = []
    var absent: [String] = []
    for name in names {
      if name == Policy.rootName {
        policies.append(.root)
      } else if let policy = try self.policies.policy(name) {
        policies.append(policy)
      } else {
        absent.append(name)
      }
    }
    return PolicySet(policies, absent: absent, subject: subject)
  }

  /// The values of an entity for policy templates; nil if it does not exist.
  package func templateSubject(_ entityID: String) -> TemplateSubject? {
    guard let entity = identity.entity(ofTokens: entityID) else { return nil }
    return TemplateSubject(
      entityID: entity.id, entityName: entity.name, metadata: entity.metadata ?? [:],
      aliases: entity.aliases.map {
        TemplateSubject.Alias(
          mountAccessor: $0.mountAccessor, id: $0.id, name: $0.name, metadata: $0.metadata ?? [:],
          customMetadata: $0.customMetadata ?? [:])
      },
      groups: identity.groups(of: entity.id).map {
        TemplateSubject.Group(id: $0.id, name: $0.name, metadata: $0.metadata ?? [:])
      })
  }
}
