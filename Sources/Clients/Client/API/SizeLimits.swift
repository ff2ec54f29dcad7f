internal import HTTPClientAPI
package import JSONText
internal import Primitives

/// The limits that a server has for the data of a request, by the names of their settings. Its errors keep the texts of
/// Vault, which name no limit, so it sends them in the header `X-Coffer-Limits`.
package struct SizeLimits: Sendable, Equatable {
  private var limits: StringMap<Int> = [:]

  /// A response without the header sets no limits.
  init(_ response: OutboundResponse) {
    for pair in (response[header: "x-coffer-limits"] ?? "").split(separator: ",") {
      let parts = pair.split(separator: "=").map { String($0).trimmingWhitespace() }
      if parts.count == 2 { limits[parts[0]] = Int(parts[1]) }
    }
  }

  package init() {}

  /// Why the server would refuse to store these fields, or nil. It names a field, but never a value.
  package func violation(storing data: JSONObject) -> String? {
    let body = JSONValue.object(["data": .object(data)])
    return violation(in: body, bytes: JSONText(body).bytes.count)
      ?? excess(JSONText(data).bytes.count, "bytes", in: Self.whole(body), "max_entry_size")
  }

  /// Why the server has refused this body.
  func reason(for bytes: [UInt8], isRefusedByStorage: Bool) -> String? {
    guard !limits.isEmpty, let body = try? JSONParser.parse(bytes, limits: .unlimited) else { return nil }
    guard isRefusedByStorage else { return violation(in: body, bytes: bytes.count) }
    // The storage adds some bytes of its own, so the body can be just below the limit.
    return limits["max_entry_size"].map {
      "\(Self.whole(body)) has \(bytes.count) bytes, and the limit of a stored entry is \($0) (max_entry_size)"
    }
  }

  private func violation(in body: JSONValue, bytes: Int) -> String? {
    var tokens = 0
    return excess(bytes, "bytes", in: Self.whole(body), "max_request_size")
      ?? violation(in: body, place: "the data", depth: 1, tokens: &tokens)
      ?? excess(tokens, "names and values", in: "the data", "max_json_token")
  }

  private func violation(in value: JSONValue, place: String, depth: Int, tokens: inout Int) -> String? {
    tokens += 1
    let children: [(place: String, value: JSONValue)]
    let tooMany: String?
    switch value {
    case .string(let text): return excess(text.utf8.count, "bytes", in: place, "max_json_string_value_length")
    case .array(let values):
      children = values.map { (place, $0) }
      tooMany = excess(values.count, "elements", in: place, "max_json_array_element_count")
    case .object(let object):
      tokens += object.count
      children = object.members.map { ("the field " + Self.quoted($0.name), $0.value) }
      tooMany = excess(object.count, "entries", in: place, "max_json_object_entry_count")
    default: return nil
    }
    if let found = tooMany ?? excess(depth, "levels around its content", in: place, "max_json_depth") { return found }
    for child in children {
      if let found = violation(in: child.value, place: child.place, depth: depth + 1, tokens: &tokens) { return found }
    }
    return nil
  }

  private func excess(_ count: Int, _ unit: String, in place: @autoclosure () -> String, _ setting: String) -> String? {
    guard let limit = limits[setting], count > limit else { return nil }
    return "\(place()) has \(count) \(unit), and the limit is \(limit) (\(setting))"
  }

  /// Names the data by its largest field, which is the one to shorten.
  private static func whole(_ body: JSONValue) -> String {
    let members = (body["data"]?.objectValue ?? body.objectValue)?.members ?? []
    let largest = members.map { (name: $0.name, size: JSONText($0.value).bytes.count) }.max { $0.size < $1.size }
    return largest.map { "the data, whose largest field is \(quoted($0.name))," } ?? "the data"
  }

  private static func quoted(_ name: String) -> String {
    JSONText(JSONValue.string(String(name.unicodeScalars.prefix(80)))).string
  }
}
