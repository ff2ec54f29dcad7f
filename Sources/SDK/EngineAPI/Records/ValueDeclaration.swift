package import JSONText
internal import Primitives

/// When a response or a stored record has a value.
package enum Presence: Sendable {
  case always, unlessDefault, never
}

/// How one value of a record is stored and shown.
package class ValueDeclaration<Value: RecordValue> {
  let defaultValue: Value
  private var storedName: String
  private var storedPresence: Presence = .always
  private var storedDefault: JSONValue
  private var isEssential: Bool = false
  private var valueIfNotStored: Value?
  private var encode: (Value) -> JSONValue
  private var decode: (JSONValue) -> Value?
  private(set) var shownName: String
  private(set) var shownPresence: Presence = .always
  private(set) var display: (Value) -> JSONValue = { $0.shown }

  init(_ name: String, _ defaultValue: Value, _ units: StoredUnits) {
    self.defaultValue = defaultValue
    storedName = name
    shownName = name
    storedDefault = defaultValue.stored(units)
    encode = { $0.stored(units) }
    decode = { Value.decoded($0, units) }
  }

  /// A stored name must never change: the old value would be lost.
  @discardableResult package func stored(_ presence: Presence = .always, as name: String? = nil) -> Self {
    storedPresence = presence
    storedName = name ?? storedName
    return self
  }

  /// Another stored form than that of the type. `decode` returns nil for a damaged value.
  @discardableResult
  package func stored(encode: @escaping (Value) -> JSONValue, decode: @escaping (JSONValue) -> Value?) -> Self {
    self.encode = encode
    self.decode = decode
    storedDefault = encode(defaultValue)
    return self
  }

  /// A stored record without this value is damaged. For values without a safe default, such as an ID.
  @discardableResult package func essential() -> Self {
    isEssential = true
    return self
  }

  /// For records of older versions, if the default of a new record would change what they mean.
  @discardableResult package func ifNotStored(_ value: Value) -> Self {
    valueIfNotStored = value
    return self
  }

  /// - Parameter display: another form than that of the type.
  @discardableResult package func shown(
    _ presence: Presence = .always, as name: String? = nil, display: ((Value) -> JSONValue)? = nil
  ) -> Self {
    shownPresence = presence
    shownName = name ?? shownName
    self.display = display ?? self.display
    return self
  }

  /// Vault shows some empty lists and maps as null.
  @discardableResult package func nullIfEmpty() -> Self {
    let plain = display
    display = { plain($0).isUnset ? .null : plain($0) }
    return self
  }

  func isEmpty(_ value: Value) -> Bool { encode(value).isUnset }

  func show(_ value: Value, in object: inout JSONObject) {
    if shownPresence == .never || shownPresence == .unlessDefault && encode(value) == storedDefault { return }
    object[shownName] = display(value)
  }

  func store(_ value: Value, in object: inout JSONObject) {
    if storedPresence == .never { return }
    let json = encode(value)
    let isImplied = !isEssential && valueIfNotStored == nil
    if storedPresence == .unlessDefault || json.isNull, json == storedDefault, isImplied { return }
    object[storedName] = json
  }

  /// False if the stored value is damaged.
  func read(_ object: JSONObject, into value: inout Value) -> Bool {
    if let valueIfNotStored { value = valueIfNotStored }
    guard storedPresence != .never, let json = object[storedName] else { return !isEssential }
    guard let decoded = decode(json) else { return json.isNull && !isEssential }
    value = decoded
    return true
  }
}
