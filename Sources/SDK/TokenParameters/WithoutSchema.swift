package import EngineAPI
package import JSONText
internal import Primitives

/// For auth methods whose roles have no schema.
extension TokenParameters {
  private static let ofRoles: RecordSchema<TokenParameters> = schema(isRole: true)

  package var record: JSONObject { Self.ofRoles.stored(self) }
  package var responseFields: JSONObject { Self.ofRoles.shown(self) }

  package init(record: JSONValue?) throws(Damaged) {
    self.init()
    guard let object = record?.objectValue, Self.ofRoles.read(object, into: &self) else { throw Damaged() }
  }

  package mutating func update(from call: Call, legacyNames: LegacyFieldNames = []) throws(EngineError) {
    do { try Self.schema(legacyNames: legacyNames).update(&self, from: call, isNew: false) } catch {
      throw error as? EngineError ?? .invalid("\(error)")
    }
  }

  package mutating func updateCheckedRoles(from call: Call) throws(EngineError) {
    if let names = try call[TokenFields.checkedRoles] { checkedRoles = try Self.checkedRoles(named: names) }
  }
}

extension TokenFields {
  package static let all: [FieldDescription] = TokenParameters.fields

  package static func legacy(_ names: TokenParameters.LegacyFieldNames) -> [FieldDescription] {
    TokenParameters.schema(legacyNames: names).fields.filter(\.isDeprecated)
  }
}
