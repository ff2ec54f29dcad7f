internal import JSONText
internal import Primitives

/// The accessors and IDs that the new server has assigned, by those of the old one.
final class NewIDs {
  private var ids: StringMap<String> = [:]

  subscript(old: String) -> String? {
    get { ids[old] }
    set { ids[old] = newValue }
  }

  /// Replaces IDs that are a whole text, or a part of a template such as `{{identity.entity.aliases.ACCESSOR.name}}`.
  /// An ID in the path of a secret stays, because secrets keep their paths.
  func replacing(in value: JSONValue) -> JSONValue {
    switch value {
    case .string(let text):
      var rest = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self) }[...]
      var parts: [String] = []
      while let part = rest.popFirst() {
        // In a namespace of OpenBao, an ID ends in a dot and the namespace's ID.
        let long = rest.first.flatMap { ids[part + "." + $0] }
        if long != nil { rest.removeFirst() }
        parts.append(long ?? ids[part] ?? part)
      }
      return .string(parts.joined(separator: "."))
    case .array(let values): return .array(values.map { replacing(in: $0) })
    case .object(let object): return .object(replacing(inMembersOf: object))
    default: return value
    }
  }

  func replacing(inMembersOf object: JSONObject) -> JSONObject {
    JSONObject(object.members.map { ($0.name, replacing(in: $0.value)) })
  }
}
