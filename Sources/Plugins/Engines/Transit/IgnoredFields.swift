internal import EngineAPI
internal import JSONText
internal import Primitives

extension Reply {
  /// Adds warnings about fields that should bind a result to its use, but have no effect in this request. Applying them
  /// would make the results of earlier requests invalid.
  /// - Parameter itemFields: the fields besides `context` that count only in the items of a batch.
  func warningOfIgnoredFields(in call: Call, for key: LoadedKey, itemFields: [String] = []) -> Reply {
    func isSet(_ value: JSONValue?) -> Bool { value.map { !$0.isNull && $0 != "" && $0 != 0 } ?? false }
    var warnings: [String] = []
    let context = Fields.context.name
    let items = call.fields[Fields.batch.name]?.arrayValue
    if !key.record.isDerived, isSet(call.fields[context]) || items?.contains(where: { isSet($0[context]) }) == true {
      warnings.append("context has no effect, because the key is not derived")
    }
    for name in itemFields where items != nil && isSet(call.fields[name]) {
      warnings.append("\(name) has no effect beside batch_input: set it in each item")
    }
    return warningInHeaders(warnings)
  }
}
