internal import EngineAPI
internal import Primitives

/// The records of all namespaces. Finding, adding or removing one takes the same time however many there are.
struct NamespaceIndex: Sendable {
  /// With its path, so that a request can descend without looking up records.
  private typealias Child = (id: NamespaceID, path: NamespacePath)

  private(set) var records: [NamespaceID: NamespaceRecord] = [:]
  /// Those that are marked for deletion.
  private(set) var tainted: Set<NamespaceID> = []
  /// By the parent's path, and then by name.
  private var children: [NamespacePath: StringMap<Child>] = [:]
  private var locked: Set<NamespacePath> = []

  mutating func put(_ record: NamespaceRecord) {
    records[record.id] = record
    children[record.path.parent ?? .root, default: [:]][record.name] = (record.id, record.path)
    if record.isLocked { locked.insert(record.path) } else { locked.remove(record.path) }
    if record.isTainted { tainted.insert(record.id) }
  }

  mutating func remove(_ id: NamespaceID) {
    guard let record = records.removeValue(forKey: id) else { return }
    tainted.remove(id)
    let parent = record.path.parent ?? .root
    // A standby can learn of a successor with the same name first.
    guard children[parent]?[record.name]?.id == id else { return }
    children[parent]?[record.name] = nil
    if children[parent]?.isEmpty == true { children[parent] = nil }
    locked.remove(record.path)
  }

  func record(at path: NamespacePath) -> NamespaceRecord? {
    guard let parent = path.parent, let name = path.names.last else { return nil }
    return children[parent]?[name].flatMap { records[$0.id] }
  }

  func children(of path: NamespacePath) -> [NamespaceRecord] {
    children[path]?.values.compactMap { records[$0.id] } ?? []
  }

  /// The deepest namespace below `start` with which `path` begins, and the offset of the rest of the path.
  func longestMatch(_ path: String, below start: NamespacePath) -> (id: NamespaceID, rest: Int)? {
    var found: (id: NamespaceID, rest: Int)?
    var parent = start
    var from = 0
    while let names = children[parent], let slash = path.offsetOfSlash(from: from),
      let child = names[path.part(from: from, to: slash)]
    {
      parent = child.path
      from = slash + 1
      found = (child.id, from)
    }
    return found
  }

  /// The highest locked namespace that contains this one.
  func lock(over path: NamespacePath) -> NamespacePath? {
    locked.isEmpty ? nil : Array(sequence(first: path, next: \.parent)).last(where: locked.contains)
  }
}
