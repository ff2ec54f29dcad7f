internal import AccessPolicy
package import EngineAPI
internal import Primitives

/// Applies a token's `ListFilter` with the routes of the namespace, within a time limit.
private struct PolicyNameFilter: NameFilter {
  /// A filter can hide any number of names before the next visible one. A short page would look like the end of the
  /// list, and a position to continue from would be a hidden name, so the request fails instead.
  static let timeLimit: TimeSpan = .seconds(10)

  let rules: ListFilter
  let acl: CompiledACL
  let session: Session
  let deadline: Deadline

  func shows(_ name: String) throws -> Bool {
    guard rules.hasConditions else { return true }
    if deadline.hasPassed {
      throw EngineError.invalid("the filter of your policy takes too long here: use a subfolder, or a lower limit")
    }
    return rules.shows(name) { PathRights($0 == .list ? .list : .read, path: $1, acl: acl, in: session).request($0) }
  }

  func entering(_ subfolder: String) -> (any NameFilter)? {
    rules.entering(subfolder).map { PolicyNameFilter(rules: $0, acl: acl, session: session, deadline: deadline) }
  }
}

extension Session {
  package func nameFilter(_ operation: Operation, _ folder: String) throws -> (any NameFilter)? {
    guard let namespace, let acl = try callersACL(),
      acl.hidesNames || inbound.operation == .scan && token?.isRoot != true
    else { return nil }
    func request(_ operation: Operation, _ path: String) -> AccessRequest {
      PathRights(operation, path: path, acl: acl, in: self).request(operation == .scan ? .scan : .list)
    }
    let rules = ListFilter(
      acl, for: request(operation, folder), in: namespace.path.description,
      during: inbound.operation.listsNames ? request(inbound.operation, inbound.path) : nil)
    guard operation == .scan || rules.hasConditions else { return nil }
    return PolicyNameFilter(
      rules: rules, acl: acl, session: self, deadline: Deadline(after: PolicyNameFilter.timeLimit))
  }
}
