internal import EngineAPI
internal import Primitives

extension Field where Value == String {
  /// A duration that the handler parses itself, because responses and errors repeat the text.
  static func durationText(_ name: String, _ help: String) -> Field {
    Field(name, kind: .duration, help: help) { (raw) throws(FieldMismatch) in try Coercion.string(raw) }
  }
}
