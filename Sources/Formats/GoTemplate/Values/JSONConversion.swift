package import JSONText
internal import Primitives

extension TemplateValue {
  /// How numbers of a JSON document appear in templates.
  package enum JSONNumbers: Sendable {
    /// As `json.Number`, with the text of the document: data of secrets.
    case text
    /// As `float64`: documents that a template parses.
    case float
  }

  package init(_ json: JSONValue, numbers: JSONNumbers) {
    switch json {
    case .null: self = .null
    case .bool(let value): self = .bool(value)
    case .number(let number): self = numbers == .text ? .number(number.text) : .float(number.double)
    case .string(let text): self = .string(text)
    case .array(let values): self = .list(values.map { TemplateValue($0, numbers: numbers) })
    case .object(let object):
      var entries: [TemplateMapKey: TemplateValue] = Dictionary(minimumCapacity: object.count)
      for member in object.members {
        entries[.string(ByteString(member.name))] = TemplateValue(member.value, numbers: numbers)
      }
      self = .map(TemplateMap(entries))
    }
  }
}
