internal import EngineAPI
internal import JSONText
internal import Primitives

extension JSONObject {
  /// Keeps all keys, but only the values of those fields that are declared and not secret.
  func masked(except declared: [FieldDescription]) -> JSONObject {
    JSONObject(
      members: members.map { member in
        guard let field = declared.first(where: { $0.name == member.name }),
          !field.isSecret || member.value.stringValue.flatMap({ field.holdsNoSecret?($0) }) == true
        else {
          return Member(name: member.name, value: member.value.masked(except: []))
        }
        if !field.secretKeys.isEmpty {
          return Member(name: member.name, value: member.value.masked(keys: field.secretKeys))
        }
        return field.fieldsOfItems.isEmpty
          ? member : Member(name: member.name, value: member.value.masked(except: declared))
      })
  }
}

extension JSONValue {
  /// Key/value pairs have several spellings. This shows them as the handler will read them.
  fileprivate func masked(keys: [String]) -> JSONValue {
    guard let pairs = try? Coercion.keyValues(self) else { return masked(except: []) }
    var shown = pairs.shown.objectValue ?? [:]
    for key in keys { shown[key] = shown[key]?.masked(except: []) }
    return .object(shown)
  }

  fileprivate func masked(except declared: [FieldDescription]) -> JSONValue {
    switch self {
    case .object(let object): .object(object.masked(except: declared))
    case .array(let values): .array(values.map { $0.masked(except: declared) })
    // In a patch, it deletes the key. Approvers have to see that.
    case .null: .null
    case .string, .number, .bool: .string("********")
    }
  }
}
