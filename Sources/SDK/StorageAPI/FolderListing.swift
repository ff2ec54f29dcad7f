internal import Primitives

/// Lists the names in a folder. After each name, it searches for the first key that can have the next one, so it never
/// iterates over the contents of subfolders.
package enum FolderListing {
  private static let slash = UInt8(ascii: "/")
  /// The byte after "/". All keys of a folder are smaller than the folder's name with this byte.
  private static let afterSlash = slash + 1

  /// The names of `PhysicalStore.list`. `firstKey` returns the first key at or after its argument, in byte order.
  package static func names<E: Error>(
    below prefix: String, after: String?, limit: Int, firstKey: ([UInt8]) throws(E) -> [UInt8]?
  ) throws(E) -> [String] {
    guard limit > 0 else { return [] }
    let prefix = Array(prefix.utf8)
    var names: [String] = []
    var position = prefix
    if let after, !after.isEmpty {
      let name = Array(after.utf8)
      if let end = name.firstIndex(of: slash) {
        position += name[..<end] + [afterSlash]
      } else {
        position += name + [0]
      }
    }
    while names.count < limit, let key = try firstKey(position), KeyOrder.isPrefix(prefix, of: key) {
      let rest = key[prefix.count...]
      if let end = rest.firstIndex(of: slash) {
        names.append(String(decoding: rest[...end], as: UTF8.self))
        position = key[..<end] + [afterSlash]
      } else {
        // A key equal to the folder's path has no name in the folder.
        if !rest.isEmpty { names.append(String(decoding: rest, as: UTF8.self)) }
        position = key
        position.append(0)
      }
    }
    return names
  }
}
