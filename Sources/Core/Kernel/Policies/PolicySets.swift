package import AccessPolicy
internal import EngineAPI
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
    PolicySet([try level(names, subject: subject)], target: path.description)
  }

  /// The policies of a holder of this namespace, for requests to `target`. The groups on the way down add theirs.
  /// - Parameters:
  ///   - names: all its policies in this namespace, including those of its entity and groups.
  ///   - subject: its entity and its groups in this namespace.
  package func levels(_ names: [String], subject: TemplateSubject?, downTo target: Namespace) throws -> [PolicyLevel] {
    var levels: [PolicyLevel] = [try level(names, subject: subject)]
    guard target.id != id, var subject: TemplateSubject else { return levels }
    let own: Membership = Membership(namespace: self, groups: subject.groups.compactMap { identity.group(id: $0.id) })
    for below in target.memberships(of: identity.entity(id: subject.entityID), startingWith: own).dropFirst() {
      subject.groupsAbove += subject.groups
      subject.groups = below.groups.map(TemplateSubject.Group.init)
      levels.append(try below.namespace.level(below.policies, subject: subject))
    }
    return levels
  }

  private func level(_ names: [String], subject: TemplateSubject?) throws -> PolicyLevel {
    var policies: [Policy] = []
    var absent: [String] = []
    for name in names {
      if name == Policy.rootName, id.isRoot {
        policies.append(.root)
      } else if let policy = try self.policies.policy(name) {
        policies.append(policy)
      } else {
        absent.append(name)
      }
    }
    return PolicyLevel(policies, in: path.description, absent: absent, subject: subject)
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
      groups: identity.groups(of: entity.id).map(TemplateSubject.Group.init))
  }
}

extension TemplateSubject.Group {
  fileprivate init(_ group: Group) { self.init(id: group.id, name: group.name, metadata: group.metadata ?? [:]) }
}
