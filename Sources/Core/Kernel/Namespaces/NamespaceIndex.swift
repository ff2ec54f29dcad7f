internal import EngineAPI
internal import Primitives

/// The records of all namespaces. Finding, adding or removing one takes the same time however many there are.
struct NamespaceIndex: Sendable {
  private(set) var records: [NamespaceID: NamespaceRecord] = [:]
  /// Those that are marked for deletion.
  private(set) var tainted: Set<NamespaceID> = []
  /// By the parent's path, and then by name.
  private var children: [NamespacePath: StringMap<NamespaceID>] = [:]
  private var locked: Set<NamespacePath> = []

  mutating func put(_ record: NamespaceRecord) {
    records[record.id] = record
    children[record.path.parent ?? .root, default: [:]][record.name] = record.id
    if record.isLocked { locked.insert(record.path) } else { locked.remove(record.path) }
    if record.isTainted { tainted.insert(record.id) }
  }

  mutating func remove(_ id: NamespaceID) {
    guard let record: NamespaceRecord = records.removeValue(forKey: id) else { return }
    tainted.remove(id)
    let parent: NamespacePath = record.path.parent ?? .root
    // A standby can learn of a successor with the same name first.
    guard children[parent]?[record.name] == id else { return }
    children[parent]?[record.name] = nil
    if children[parent]?.isEmpty == true { children[parent] = nil }
    locked.remove(record.path)
  }

  func record(at path: NamespacePath) -> NamespaceRecord? {
    guard let parent: NamespacePath = path.parent, let name: String = path.names.last else { return nil }
    return children[parent]?[name].flatMap { records[$0] }
  }

  func children(of path: NamespacePath) -> [NamespaceRecord] { children[path]?.values.compactMap { records[$0] } ?? [] }

  /// The deepest namespace below `start` with which `path` begins, and where the rest of the path starts.
  func longestMatch(_ path: String, below start: NamespacePath) -> (id: NamespaceID, rest: String.Index)? {
    var found: (id: NamespaceID, rest: String.Index)?
    var (parent, from): (NamespacePath, String.Index) = (start, path.startIndex)
    while let slash: String.Index = path.utf8[from...].firstIndex(of: UInt8(ascii: "/")),
      let id: NamespaceID = children[parent]?[String(Substring(path.utf8[from..<slash]))],
      let child: NamespacePath = records[id]?.path
    {
      (parent, from) = (child, path.utf8.index(after: slash))
      found = (id, from)
    }
    return found
  }

  /// The highest locked namespace that contains this one.
  func lock(over path: NamespacePath) -> NamespacePath? {
    locked.isEmpty ? nil : Array(sequence(first: path, next: \.parent)).last(where: locked.contains)
  }
}
