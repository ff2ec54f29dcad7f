internal import EngineAPI
internal import Primitives

/// Who the author of a signature is now, after merges of entities and changes of groups.
struct ApprovalSigner {
  let signature: ApprovalRequest.Signature
  var entityID: String
  var name: String = ""
  var person: String = ""
  /// False if the entity is deleted or disabled.
  var isEnabled: Bool = false
  /// Empty if the entity is deleted or disabled, or has no alias left.
  var groupIDs: [NamespaceID: StringSet] = [:]

  func isSamePerson(as other: ApprovalSigner) -> Bool { entityID == other.entityID }

  func belongs(to factor: ApprovalRequest.Factor) -> Bool {
    factor.groupIDs.contains { groupIDs[factor.namespace]?.contains($0) == true }
  }
}

/// The state of a request among the people of one moment, and the steps that change it.
struct ApprovalTally {
  enum Status: String { case pending, approved, denied, withdrawn }

  private(set) var request: ApprovalRequest
  let requester: ApprovalSigner
  /// Those whose approvals count: different members other than the requester.
  private(set) var approvers: [ApprovalSigner] = []
  private(set) var denier: ApprovalSigner?

  init(_ request: ApprovalRequest, signer: (ApprovalRequest.Signature) -> ApprovalSigner) {
    self.request = request
    requester = signer(request.requester)
    denier = request.denial.map(signer)
    for author in request.authorizations.map(signer) where mayApprove(author) && !hasApproved(author) {
      approvers.append(author)
    }
  }

  var status: Status {
    if denier != nil { return request.isWithdrawn ? .withdrawn : .denied }
    return request.factors.allSatisfy(isMet) ? .approved : .pending
  }

  func approvals(for factor: ApprovalRequest.Factor) -> Int { approvers.count { $0.belongs(to: factor) } }
  func isRequester(_ person: ApprovalSigner) -> Bool { person.isSamePerson(as: requester) }
  func hasApproved(_ person: ApprovalSigner) -> Bool { approvers.contains(where: person.isSamePerson) }
  func concerns(_ person: ApprovalSigner) -> Bool { isRequester(person) || mayApprove(person) }

  func mayApprove(_ person: ApprovalSigner) -> Bool {
    !person.isSamePerson(as: requester) && request.factors.contains(where: person.belongs)
  }

  private func isMet(_ factor: ApprovalRequest.Factor) -> Bool { approvals(for: factor) >= factor.approvals }

  /// - Returns: false for a repetition.
  mutating func approve(by person: ApprovalSigner) throws(EngineError) -> Bool {
    if person.isSamePerson(as: requester) { throw .denied("permission denied: nobody can approve their own request") }
    guard mayApprove(person) else { throw Self.notMember }
    try requireOpen()
    if hasApproved(person) { return false }
    request.authorizations.append(person.signature)
    approvers.append(person)
    return true
  }

  mutating func deny(by person: ApprovalSigner) throws(EngineError) {
    guard concerns(person) else { throw Self.notMember }
    try requireOpen()
    request.denial = person.signature
    request.isWithdrawn = isRequester(person)
    denier = person
  }

  /// - Parameter current: the factors that policies and roles ask for by now.
  func requireApproval(also current: [ApprovalRequest.Factor] = []) throws(EngineError) {
    try requireOpen()
    guard status == .approved else { throw .invalid("Request needs further approval") }
    for factor in current where !isMet(factor) && !request.factors.contains(where: { $0.covers(factor) }) {
      throw .outdatedApproval("the factor \(factor.name) was added or changed")
    }
  }

  private func requireOpen() throws(EngineError) {
    guard let denial = request.denial else { return }
    throw .invalid(
      "the request was \(status.rawValue) by \(denial.displayName)"
        + (denial.reason.isEmpty ? "" : ": \(denial.reason)"))
  }

  private static let notMember: EngineError = .denied("permission denied: you are in no group that decides about this")
}

extension EngineError {
  static func outdatedApproval(_ change: String) -> EngineError {
    .invalid("\(change) while the request waited: withdraw it, and send it again")
  }
}
