package import Primitives

/// A value in a template, with the type that it would have in Go. The type decides how a value prints and compares.
package enum TemplateValue: Sendable {
  /// The result of a lookup that found nothing. Prints `<no value>`.
  case missing
  /// Go's `nil`.
  case null
  case bool(Bool)
  case int(Int64, IntegerType = .int)
  case uint(UInt64, UnsignedType = .uint)
  case float(Double)
  /// A number of a JSON document as written (`json.Number`). For comparisons and `printf` it is a kind of string.
  case number(String)
  case string(ByteString)
  /// Go's `[]byte`, which prints as a list of numbers.
  case bytes([UInt8])
  case list(TemplateList)
  /// Maps are references, as in Go: a function that changes one changes it for all its users.
  case map(TemplateMap)
  case object(any TemplateObject)

  package enum IntegerType: String, Sendable { case int, int8, int16, int32, int64 }
  package enum UnsignedType: String, Sendable { case uint, uint8, uint16, uint32, uint64 }
}

/// The declared type of the elements of a list or map.
package enum ElementType: Sendable, Equatable {
  /// Go's `interface {}`: elements of any type.
  case any
  case string
  case int
  /// Another type, by its name in Go.
  case named(String)

  package var name: String {
    switch self {
    case .any: "interface {}"
    case .string: "string"
    case .int: "int"
    case .named(let name): name
    }
  }
}

extension TemplateValue {
  package static func string(_ text: String) -> TemplateValue { .string(ByteString(text)) }
  package static func map(_ entries: StringMap<TemplateValue>) -> TemplateValue { .map(TemplateMap(entries)) }
  package static func list(_ values: [TemplateValue], of elements: ElementType = .any) -> TemplateValue {
    .list(TemplateList(values, of: elements))
  }
  package static func strings(_ texts: [String]) -> TemplateValue { .list(texts.map { .string($0) }, of: .string) }

  /// Go's name of the type, as `%T` prints it.
  package var typeName: String {
    switch self {
    case .missing, .null: "<nil>"
    case .bool: "bool"
    case .int(_, let type): type.rawValue
    case .uint(_, let type): type.rawValue
    case .float: "float64"
    case .number: "json.Number"
    case .string: "string"
    case .bytes: "[]uint8"
    case .list(let list): "[]" + list.elements.name
    case .map(let map): map.typeName
    case .object(let object): object.typeName
    }
  }

  /// Whether `if` takes the value for true: all except nil, false, zero, and empty texts, lists and maps.
  package var isTrue: Bool {
    switch self {
    case .missing, .null: false
    case .bool(let value): value
    case .int(let value, _): value != 0
    case .uint(let value, _): value != 0
    case .float(let value): value != 0
    case .number(let text): !text.isEmpty
    case .string(let text): !text.bytes.isEmpty
    case .bytes(let bytes): !bytes.isEmpty
    case .list(let list): !list.values.isEmpty
    case .map(let map): map.count > 0
    case .object(let object): object.underlying?.isTrue ?? true
    }
  }

  /// How deeply the value nests lists and maps.
  var height: Int {
    switch self {
    case .list(let list): list.height
    case .map(let map): map.height
    default: 0
    }
  }

  /// Without the name of a type, such as `time.Duration` for an integer.
  package var underlying: TemplateValue {
    if case .object(let object) = self { object.underlying ?? self } else { self }
  }
}
