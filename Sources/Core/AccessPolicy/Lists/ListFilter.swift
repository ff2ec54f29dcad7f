internal import Primitives

/// What a token's policies hide in the list or scan of one folder. Names are relative to that folder.
package struct ListFilter: Sendable {
  /// A filter, and the folder from whose rule it is.
  private struct Condition: Sendable {
    let filter: KeyFilter
    /// The way from the policy's namespace to that of the request.
    let way: String
    let folder: String
    /// The length of that folder's name below the listed one.
    let offset: Int
  }

  private let acl: CompiledACL
  private let folder: String
  private let namespace: String
  private let approved: [ControlGroup.Factor]
  /// Overviews have rights of their own, but a scan only stands for the lists that it saves.
  private let needsGrants: Bool
  private var conditions: [Condition] = []

  /// - Parameters:
  ///   - namespace: the complete path of the request's namespace.
  ///   - running: the list or scan that the client has sent. Its factors are met, or it would not run.
  package init(_ acl: CompiledACL, for request: AccessRequest, in namespace: String, during running: AccessRequest?) {
    approved = running.map { acl.factors(ofFolder: $0.path, $0.operation) } ?? []
    needsGrants = running?.operation == .scan
    self.acl = acl
    self.namespace = namespace
    folder = request.path
    let own = RequestMeaning.OtherPath(request.path, meaning: request.meaning)
    for list in [own] + request.meaning.otherNames + request.meaning.otherPaths {
      add(acl.keyFilters(request.operation, list.path, list.meaning), of: list.path, offset: 0)
    }
  }

  /// Whether it can hide names that are directly in its folder.
  package var hasConditions: Bool { !conditions.isEmpty }

  /// - Parameter request: adds what the route of a path declares about it.
  package func shows(_ name: String, request: (AccessOperation, _ path: String) -> AccessRequest) -> Bool {
    conditions.allSatisfy { condition in
      let key =
        condition.offset == 0 ? name : String(decoding: name.utf8.dropFirst(condition.offset), as: UTF8.self)
      // The ACL knows only the rights in the namespace of the request.
      guard let rendered = condition.filter.path(of: key, in: condition.way + condition.folder),
        let path = rendered.after(prefix: condition.way)
      else { return false }
      return acl.grants(request(name.hasSuffix("/") ? .list : .read, String(path)))
    }
  }

  /// The filter for the names in a subfolder, whose own rule can hide more. Nil if the subfolder is denied, or
  /// needs an approval of its own.
  package func entering(_ subfolder: String) -> ListFilter? {
    let path = folder + subfolder
    guard acl.opens(path, approved: approved), !needsGrants || acl.grantsNames(in: path) else { return nil }
    if subfolder.isEmpty { return self }
    var inner = self
    inner.add(acl.keyFilters(.list, path), of: path, offset: subfolder.utf8.count)
    return inner
  }

  private mutating func add(_ filters: [KeyFilter], of folder: String, offset: Int) {
    for filter in filters where !conditions.contains(where: { $0.filter == filter }) {
      let way = String(decoding: namespace.utf8.dropFirst(filter.namespace.utf8.count), as: UTF8.self)
      conditions.append(Condition(filter: filter, way: way, folder: folder, offset: offset))
    }
  }
}
