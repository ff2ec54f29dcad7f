internal import EngineAPI
internal import FieldCopies
internal import JSONText
internal import Kernel
internal import Primitives

/// Finds the other secrets that share a field's value with a KV secret: those that copy one of its fields, those that
/// it copies a field from, and the others that copy the same field.
struct CopyLinks {
  private let call: Call
  private let namespace: Namespace

  init(_ call: Call) throws {
    self.call = call
    namespace = try call.namespace
  }

  func rows(at path: String) throws -> [JSONValue] {
    guard let mount = namespace.mounts.resolve(path)?.mount, mount.isVersionedKV,
      let key = path.after(prefix: mount.entry.requestPath + "data/")
    else { return [] }
    let secret = mount.entry.requestPath + key
    let own = try metadata(secret)
    var links: [(FieldCopy, other: FieldAddress)] = FieldCopy.from(secret, metadata: own).map { ($0, $0.target) }
    for link in FieldCopy.into(secret, metadata: own) {
      let all = FieldCopy.from(link.source.secret, metadata: try metadata(link.source.secret))
      links.append((link, link.source))
      if all.contains(link) { links += all.filter { $0.source == link.source && $0 != link }.map { ($0, $0.target) } }
    }
    return links.compactMap { link, other in
      apiPath(other.secret, "data").map {
        ["from": .string(link.source.description), "to": .string(link.target.description), "path": .string($0)]
      }
    }
  }

  private func metadata(_ secret: String) throws -> JSONValue? {
    guard FieldAddress(secret + "#field") != nil, let path = apiPath(secret, "metadata") else { return nil }
    return try namespace.ask(.read, path, for: call).map { .object($0) }
  }

  private func apiPath(_ secret: String, _ area: String) -> String? {
    guard let mount = namespace.mounts.resolve(secret)?.mount, mount.isVersionedKV else { return nil }
    return secret.after(prefix: mount.entry.requestPath).map { "\(mount.entry.requestPath)\(area)/\($0)" }
  }
}
