package import AccessPolicy
internal import EngineAPI
internal import Identity
package import IdentityTemplates
internal import Primitives

extension Namespace {
  /// The policies of a holder of this namespace, for requests to `target`, with the source of each rule.
  /// - Parameters:
  ///   - names: all its policies in this namespace, including those of its entity and groups.
  ///   - subject: its entity. The groups on the way down to the target add their policies.
  package func policySet(_ names: [String], subject: TemplateSubject?, in target: Namespace) throws -> PolicySet {
    PolicySet(try levels(names, subject: subject, downTo: target), target: target.path.description)
  }

  func levels(_ names: [String], subject: TemplateSubject?, downTo target: Namespace) throws -> [PolicyLevel] {
    let below = subject.map {
      target.memberships(below: id, entity: identity.entity(id: $0.entityID), groupIDs: $0.groups.map(\.id))
    }
    return try levels(names, subject: subject, below: below ?? [])
  }

  /// - Parameter below: the holder's groups in the descendants, from the top down.
  package func levels(_ names: [String], subject: TemplateSubject?, below: [Membership]) throws -> [PolicyLevel] {
    try below.reduce(into: [try level(names, subject: subject)]) { (levels: inout [PolicyLevel], membership) in
      let subject = levels.last?.subject?.descending(to: membership)
      levels.append(try membership.namespace.level(membership.policies, subject: subject))
    }
  }

  /// The value of a selector for the templates of this namespace's engines. An entity from above has no name and no
  /// metadata here. With them, it would get the certificates of an entity of this namespace that has the same ones.
  func identityValue(_ selector: String, ofEntity entityID: String, from home: NamespaceID) -> String? {
    if home == id { return templateSubject(entityID)?.value(of: selector) }
    if TemplateSubject.isLocal(selector) { return nil }
    let all = memberships(ofEntity: entityID, from: home)
    let own = all.first?.namespace.templateSubject(entityID)
    return all.dropFirst().reduce(own) { $0?.descending(to: $1) }?.value(of: selector)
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

extension TemplateSubject {
  fileprivate func descending(to membership: Membership) -> TemplateSubject {
    var subject = self
    subject.groupsAbove += groups
    subject.groups = membership.groups.map(TemplateSubject.Group.init)
    return subject
  }
}

extension TemplateSubject.Group {
  fileprivate init(_ group: Group) { self.init(id: group.id, name: group.name, metadata: group.metadata ?? [:]) }
}
