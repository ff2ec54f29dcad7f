internal import JSONText
internal import Primitives

/// A form in which the provider has a value. It compares texts, so a duration must be spelt as it reads it back.
enum OpenTofuSpelling: Sendable {
  /// As the server returns it, even if that is a text for a list or a duration.
  case stored
  /// `"90"`
  case seconds
  /// `"1m30s"`
  case goDuration
  /// A list for a text with commas, in the same order.
  case list
  /// `["name:value"]` for an object.
  case labels
  /// Blocks for objects.
  case endpoints, keyLengths, virtualHosts, topics

  /// An attribute, or blocks.
  func lines(_ name: String, stored: JSONValue, canonical: JSONValue) -> [String] {
    let seconds = canonical.int64Value ?? 0
    let members = stored.objectValue?.sorted.members ?? []
    switch self {
    case .stored: return [Self.attribute(name, stored.isNull ? canonical : stored)]
    case .seconds: return [Self.attribute(name, .string("\(seconds)"))]
    case .goDuration: return [Self.attribute(name, .string(TimeSpan.seconds(seconds).goDescription))]
    case .list: return [Self.attribute(name, .strings(FieldValue.texts(stored, splitsCommas: true)))]
    case .labels: return [Self.attribute(name, .strings(members.map { "\($0.name):\($0.value.stringValue ?? "")" }))]
    case .endpoints: return OpenTofuText.block(name, members.map { Self.attribute($0.name, $0.value) })
    case .keyLengths:
      return members.flatMap { key -> [String] in
        let lengths = JSONValue.array(key.value.arrayValue ?? [key.value])
        return OpenTofuText.block(
          "allowed_user_key_config", [Self.attribute("type", .string(key.name)), Self.attribute("lengths", lengths)])
      }
    case .virtualHosts: return Self.permissions(stored, key: "host", ["configure", "read", "write"])
    case .topics:
      return members.flatMap { host -> [String] in
        let topics = Self.permissions(host.value, key: "topic", ["read", "write"])
        return OpenTofuText.block("vhost_topic", [Self.attribute("host", .string(host.name))] + topics)
      }
    }
  }

  private static func attribute(_ name: String, _ value: JSONValue) -> String {
    "\(name) = \(OpenTofuText.text(value))"
  }

  private static func permissions(_ value: JSONValue, key: String, _ rights: [String]) -> [String] {
    (value.objectValue?.sorted.members ?? []).flatMap { member -> [String] in
      let lines = rights.map { attribute($0, .string(member.value[$0]?.stringValue ?? "")) }
      return OpenTofuText.block("vhost", [attribute(key, .string(member.name))] + lines)
    }
  }
}
