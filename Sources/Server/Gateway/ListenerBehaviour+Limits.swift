internal import JSONText
internal import Primitives

extension ListenerBehaviour {
  /// The size limits by the names of their settings. With them, a client can explain a refusal, or foresee it.
  var limitsHeader: (name: String, value: String) {
    let limits: [(setting: String, value: Int?)] = [
      ("max_request_size", maxRequestBytes), ("max_entry_size", maxEntryBytes), ("max_json_depth", jsonLimits.depth),
      ("max_json_string_value_length", jsonLimits.stringBytes),
      ("max_json_object_entry_count", jsonLimits.objectEntries),
      ("max_json_array_element_count", jsonLimits.arrayElements), ("max_json_token", jsonLimits.tokens),
    ]
    let pairs = limits.compactMap { limit in limit.value.map { "\(limit.setting)=\($0)" } }
    return ("X-Coffer-Limits", pairs.joined(separator: ", "))
  }
}
