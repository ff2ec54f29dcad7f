internal import AccessPolicy
package import EngineAPI
internal import Identity
internal import Primitives
internal import StorageAPI

/// What a namespace contributes to approvals: its settings, its roles, and its people.
extension Namespace {
  package var approvalSettings: StoredRecord<ApprovalSettings> {
    StoredRecord(StorageView(store, prefix: StoragePaths.approvals), "config")
  }

  package var accessRoles: StoredCollection<AccessRole> {
    StoredCollection(StorageView(store, prefix: StoragePaths.approvals), "roles/")
  }

  /// A factor with the groups that have these names here and now.
  func factor(_ name: String, groups: [String], approvals: Int) -> ApprovalRequest.Factor {
    ApprovalRequest.Factor(
      name: name, namespace: id, groupNames: groups, groupIDs: groups.compactMap { identity.group(name: $0)?.id },
      approvals: approvals)
  }

  /// For a request to this namespace. The groups of each factor are in the namespace of its policy.
  func factors(of control: ControlGroup?) throws -> [ApprovalRequest.Factor] {
    try (control?.factors ?? []).map { factor in
      guard let owner = lineage.first(where: { $0.path.description == factor.namespace }) else {
        throw Failures.denied
      }
      return owner.factor(factor.name, groups: factor.groupNames, approvals: factor.approvals)
    }
  }

  /// A tenant can shorten the life of a request with a factor from above, but not prolong it.
  func longestWait(for factors: [ApprovalRequest.Factor]) throws -> TimeSpan {
    try lineage.filter { namespace in namespace.id == id || factors.contains { $0.namespace == namespace.id } }
      .map { try ($0.approvalSettings.get() ?? ApprovalSettings()).maxTTL }.min() ?? .zero
  }

  /// The lowest namespace that has a say about the request. Those below it are not told about it.
  func overseer(of request: ApprovalRequest) -> Namespace {
    lineage.first { namespace in request.factors.contains { $0.namespace == namespace.id } } ?? self
  }

  func signer(_ signature: ApprovalRequest.Signature) -> ApprovalSigner {
    var signer = ApprovalSigner(signature: signature, entityID: signature.entityID)
    guard let home = lineage.first(where: { $0.id == signature.namespace }),
      let entity = home.identity.entity(ofTokens: signature.entityID)
    else { return signer }
    signer.entityID = entity.id
    signer.name = entity.name
    signer.person = home.identity.personName(of: entity.id)
    signer.isEnabled = !entity.isDisabled
    if entity.isDisabled || entity.aliases.isEmpty { return signer }
    for membership in memberships(ofEntity: entity.id, from: home.id) {
      signer.groupIDs[membership.namespace.id] = StringSet(membership.groups.map(\.id))
    }
    return signer
  }
}
