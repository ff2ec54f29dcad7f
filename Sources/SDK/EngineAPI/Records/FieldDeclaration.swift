internal import JSONText
internal import Primitives

/// How requests set one value of a record. `Sent` is its type in a request, such as a text for an enum.
package final class FieldDeclaration<Value: RecordValue, Sent: Sendable>: ValueDeclaration<Value> {
  private let field: Field<Sent>
  private var description: FieldDescription
  private var olderFields: [Field<Sent>] = []
  private var parse: (Sent) throws -> Value
  private var adjustments: [(Value) throws -> Value] = []
  private var emptyError: String?
  private var changeError: String?
  private var resettingField: String?
  private var ignoresEmpty: Bool = false

  init(_ field: Field<Sent>, _ defaultValue: Value, _ units: StoredUnits, _ parse: @escaping (Sent) throws -> Value) {
    self.field = field
    self.parse = parse
    description = field.description
    super.init(field.name, defaultValue, units)
    if description.isSecret { shown(.never) }
  }

  /// Another name that sets the value if the request lacks the current one. Rules of policies apply to both.
  @discardableResult package func olderName(_ name: String, help: String? = nil) -> Self {
    olderFields.append(field.underOlderName(name, help: help))
    return self
  }

  /// Not in responses, logs or examples. A `SecretBytes` is secret by itself.
  @discardableResult package func secret() -> Self {
    description.isSecret = true
    return shown(.never)
  }

  /// See `FieldDescription.isFreeText`.
  @discardableResult package func freeText() -> Self {
    description.isFreeText = true
    return self
  }

  /// Refuses a write after which the value is empty, zero or false.
  @discardableResult package func required(_ message: String? = nil) -> Self {
    description.isRequired = true
    emptyError = message ?? "missing \(field.name)"
    return self
  }

  /// Only the write that creates the record may contain the field.
  @discardableResult package func fixed(_ message: String? = nil) -> Self {
    description.isFixed = true
    changeError = message ?? "\(field.name) cannot be changed"
    return self
  }

  /// See `FieldDescription.resetsIfMissing`.
  /// - Parameter other: only a write with this field resets it.
  @discardableResult package func resetIfMissing(beside other: String? = nil) -> Self {
    description.resetsIfMissing = true
    resettingField = other
    return self
  }

  /// A value that is empty, zero or false changes nothing.
  @discardableResult package func ignoredIfEmpty() -> Self {
    ignoresEmpty = true
    return self
  }

  /// Replaces the way in which the type reads what was sent.
  @discardableResult package func parsed(_ parse: @escaping (Sent) throws -> Value) -> Self {
    self.parse = parse
    return self
  }

  /// Changes a value that was sent, or refuses it by throwing. Stored values do not pass here.
  @discardableResult package func adjusted(_ adjust: @escaping (Value) throws -> Value) -> Self {
    adjustments.append(adjust)
    return self
  }

  /// Refuses a value that was sent, with status 400.
  @discardableResult package func checked(_ message: String, _ isValid: @escaping (Value) -> Bool) -> Self {
    adjusted { value in
      guard isValid(value) else { throw EngineError.invalid(message) }
      return value
    }
  }

  var descriptions: [FieldDescription] {
    var current = description
    current.responseName = shownPresence == .never ? nil : shownName
    if !current.isSecret, !defaultValue.shown.isUnset { current.defaultValue = display(defaultValue) }
    return [current]
      + olderFields.map { field in
        var older = field.description
        older.isSecret = current.isSecret
        older.isFreeText = current.isFreeText
        return older
      }
  }

  func compared(_ value: Value) -> JSONValue { description.isSecret ? .bool(!isEmpty(value)) : value.shown }

  func update(_ value: inout Value, from call: Call, isNew: Bool) throws {
    do { try assign(&value, from: call, isNew: isNew) } catch let error as EngineError {
      throw error.concerning(field.name)
    }
  }

  private func assign(_ value: inout Value, from call: Call, isNew: Bool) throws {
    if let sent = try sent(in: call) {
      if let changeError, !isNew { throw EngineError.invalid(changeError) }
      // An empty text need not be valid for the type.
      let parsed: Value? = ignoresEmpty && (sent as? String)?.isEmpty == true ? .none : .some(try parse(sent))
      if let parsed, !ignoresEmpty || !isEmpty(parsed) { value = try adjustments.reduce(parsed) { try $1($0) } }
    } else if description.resetsIfMissing, resettingField.map({ call.fields[$0] != nil }) ?? true {
      value = defaultValue
    }
    if let emptyError, isEmpty(value) { throw EngineError.invalid(emptyError) }
  }

  private func sent(in call: Call) throws(EngineError) -> Sent? {
    for field in [field] + olderFields {
      if let sent = try call[field] { return sent }
    }
    return nil
  }
}

extension FieldDeclaration where Value == Int64 {
  @discardableResult package func atLeast(_ minimum: Int64, _ message: String? = nil) -> Self {
    description.minimum = minimum
    return checked(message ?? "\(field.name) must be at least \(minimum)") { $0 >= minimum }
  }

  @discardableResult package func atMost(_ maximum: Int64, _ message: String? = nil) -> Self {
    description.maximum = maximum
    return checked(message ?? "\(field.name) must be at most \(maximum)") { $0 <= maximum }
  }

  @discardableResult package func within(_ range: ClosedRange<Int64>, _ message: String? = nil) -> Self {
    atLeast(range.lowerBound, message).atMost(range.upperBound, message)
  }
}

extension FieldDeclaration where Value: Choice {
  /// The empty text means the default. All other texts that name no case get this error.
  @discardableResult package func unknownChoice(_ message: @escaping (_ sent: String) -> String) -> Self
  where Sent == String {
    parsed { [defaultValue] text in
      guard let choice = text.isEmpty ? defaultValue : Value.named(text) else {
        throw EngineError.invalid(message(text))
      }
      return choice
    }
  }
}

extension FieldDeclaration where Sent == [String] {
  /// For lists such as `a,,b`.
  @discardableResult package func withoutEmptyItems() -> Self {
    parsed { [parse] items in try parse(items.filter { !$0.isEmpty }) }
  }

  /// See `distinctItems`.
  @discardableResult package func distinct() -> Self {
    parsed { [parse] items in try parse(items.distinctItems) }
  }
}

extension [String] {
  /// Without empty texts and duplicates, in the same order.
  package var distinctItems: [String] { filter { !$0.isEmpty }.withoutDuplicates() }
}

extension FieldDeclaration where Value: ExpressibleByNilLiteral, Sent: Collection {
  /// An empty text or list removes an optional value.
  @discardableResult package func nilIfEmpty() -> Self {
    parsed { [parse] sent in sent.isEmpty ? nil : try parse(sent) }
  }
}
