internal import EngineAPI
internal import Primitives

/// The room that a namespace has for mounts. A mount below the name of a child could never be reached.
struct MountSpace: Sendable {
  var childNames: StringSet
  private let maximum: Int

  init(children: [NamespaceRecord] = [], maximum: Int = .max) {
    childNames = StringSet(children.map(\.name))
    self.maximum = maximum
  }

  func requireFree(_ requestPath: String) throws(EngineError) {
    let name = String(decoding: requestPath.utf8.prefix { $0 != UInt8(ascii: "/") }, as: UTF8.self)
    if childNames.contains(name) { throw .invalid("path is already in use by the namespace \(name)/") }
  }

  func requireRoom(beside count: Int) throws(EngineError) {
    if count >= maximum { throw .invalid("a namespace can have at most \(maximum) mounts (max_namespace_mounts)") }
  }
}
