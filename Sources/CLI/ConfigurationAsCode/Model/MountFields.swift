internal import JSONText
internal import Primitives

/// The fields of a secrets engine in one spelling.
enum MountFields {
  /// The server stores `kv-v2` as the type `kv` with an option.
  static func normalized(_ fields: JSONObject) -> JSONObject {
    guard let type = fields["type"]?.stringValue, type == "kv" || type == "kv-v1" || type == "kv-v2" else {
      return fields
    }
    var fields = fields
    var options = fields["options"]?.objectValue ?? [:]
    if type == "kv-v2" { options["version"] = "2" }
    fields["type"] = "kv"
    fields["options"] = .object(options)
    return fields
  }

  /// A KV engine without the option has version 1, so both are the same.
  static func withoutDefaultVersion(_ options: JSONValue) -> JSONValue {
    guard var object = options.objectValue, object["version"] == "1" else { return options }
    object["version"] = nil
    return .object(object)
  }
}
