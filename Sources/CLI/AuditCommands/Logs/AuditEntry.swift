internal import JSONText
internal import Primitives

/// An entry of an audit log of Coffer or Vault.
struct AuditEntry {
  let json: JSONValue

  /// Returns nil if the line is not an entry. An audit device can write a prefix before the JSON object.
  init?(line: ArraySlice<UInt8>) {
    guard let start = line.firstIndex(of: UInt8(ascii: "{")),
      let value = try? JSONParser.parse(Array(line[start...]), limits: .unlimited), case .object = value,
      value["type"]?.stringValue != nil
    else { return nil }
    json = value
  }

  var time: Timestamp? { json["time"]?.stringValue.flatMap { Timestamp(rfc3339: $0) } }
  var type: String { json["type"]?.stringValue ?? "" }
  var error: String { json["error"]?.stringValue ?? "" }
  var operation: String { request("operation") }
  var path: String { request("path") }
  var remoteAddress: String { request("remote_address") }
  var requestID: String { request("id") }
  var entityID: String { auth("entity_id") }
  var displayName: String { auth("display_name") }

  /// The accessors of the token that was used, and of the token that was issued.
  var accessors: [String] {
    [auth("accessor"), request("client_token_accessor"), json["response"]?["auth"]?["accessor"]?.stringValue ?? ""]
  }

  /// Whether the request was denied, as opposed to invalid.
  var isDenied: Bool {
    json["auth"]?["policy_results"]?["allowed"]?.boolValue == false || error.contains("permission denied")
  }

  /// Whether any value in the entry equals the text.
  func contains(_ text: String) -> Bool { Self.contains(text, in: json) }

  private static func contains(_ text: String, in value: JSONValue) -> Bool {
    switch value {
    case .string(let value): value == text
    case .array(let values): values.contains { contains(text, in: $0) }
    case .object(let object): object.members.contains { contains(text, in: $0.value) }
    case .null, .bool, .number: false
    }
  }

  private func request(_ name: String) -> String { json["request"]?[name]?.stringValue ?? "" }
  private func auth(_ name: String) -> String { json["auth"]?[name]?.stringValue ?? "" }
}

extension [AuditEntry] {
  /// Entries of the same time keep their order.
  var inOrderOfTime: [AuditEntry] {
    enumerated().map { (time: $0.element.time?.nanoseconds ?? .min, place: $0.offset, entry: $0.element) }
      .sorted { ($0.time, $0.place) < ($1.time, $1.place) }.map(\.entry)
  }
}
