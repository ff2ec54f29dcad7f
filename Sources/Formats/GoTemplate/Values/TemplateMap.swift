package import Primitives

/// Go's `map`. It is a reference, because functions such as Sprig's `set` change the map that they get.
package final class TemplateMap: Sendable {
  private struct State {
    var entries: [TemplateMapKey: TemplateValue]
    var height: Int
    /// The keys that templates have looked at. Nil unless they are recorded.
    var reads: Set<TemplateMapKey>?
    var isChanged: Bool = false
  }

  /// The declared type of the values.
  package let elements: ElementType
  /// Maps from YAML can have keys of any type (`map[interface {}]interface {}`).
  package let hasAnyKeys: Bool
  private let state: Locked<State>

  package init(
    _ entries: [TemplateMapKey: TemplateValue] = [:], elements: ElementType = .any, hasAnyKeys: Bool = false
  ) {
    state = Locked(State(entries: entries, height: 1 + entries.values.reduce(0) { max($0, $1.height) }))
    self.elements = elements
    self.hasAnyKeys = hasAnyKeys
  }

  package convenience init(_ entries: StringMap<TemplateValue>, elements: ElementType = .any) {
    var storage: [TemplateMapKey: TemplateValue] = Dictionary(minimumCapacity: entries.count)
    for (key, value) in entries { storage[.string(ByteString(key))] = value }
    self.init(storage, elements: elements)
  }

  /// Go's `map[string]string`.
  package convenience init(strings: StringMap<String>) {
    self.init(strings.mapValues { .string($0) }, elements: .string)
  }

  package var entries: [TemplateMapKey: TemplateValue] {
    state.withLock { state in
      let entries = state.entries
      state.reads?.formUnion(entries.keys)
      return entries
    }
  }
  package var count: Int { entries.count }
  /// For the cost of a call, which no result depends on.
  var unrecordedEntries: [TemplateMapKey: TemplateValue] { state.withLock { $0.entries } }
  package var typeName: String { "map[\(hasAnyKeys ? "interface {}" : "string")]\(elements.name)" }
  /// How deeply lists and maps are nested, this one included. Can be too small for maps that changed later.
  var height: Int { state.withLock { $0.height } }

  package subscript(key: TemplateMapKey) -> TemplateValue? {
    state.withLock { state in
      state.reads?.insert(key)
      return state.entries[key]
    }
  }
  package subscript(key: String) -> TemplateValue? { self[.string(ByteString(key))] }

  /// Begins a new record of the entries that templates look at.
  package func recordReads() { state.withLock { $0.reads = [] } }

  /// The names that templates have looked up since `recordReads`, whether the map has them or not. Whatever counts,
  /// prints or copies the map looks at all of its entries.
  package var reads: [String] {
    state.withLock { $0.reads ?? [] }.compactMap { key in if case .string(let name) = key { name.text } else { nil } }
  }

  /// Whether a template has set or removed an entry.
  package var isChanged: Bool { state.withLock { $0.isChanged } }

  /// The entries in the order in which Go prints and ranges over them.
  package func sorted(
    _ execution: TemplateExecution
  ) throws(TemplateError) -> [(key: TemplateMapKey, value: TemplateValue)] {
    try execution.spend(steps: entries.keys.reduce(0) { $0 + 4 + $1.value.textBytes / 8 })
    return entries.map { (key: $0.key, value: $0.value) }.sorted { $0.key < $1.key }
  }

  /// Changes an entry, or removes it with nil. `execution` refuses what would make the map part of itself: nothing
  /// would ever free it.
  package func set(
    _ key: TemplateMapKey, _ value: TemplateValue?, _ execution: TemplateExecution
  ) throws(TemplateError) {
    try execution.allocate(bytes: 100)
    try execution.pay(.copying, bytes: key.value.textBytes)
    state.withLock { $0.isChanged = true }
    guard let value else {
      state.withLock { $0.entries[key] = nil }
      return
    }
    let growth = value.height + 1 - height
    if value.height > 0 { try execution.checkNesting(of: value, in: self, growth: growth) }
    state.withLock { state in
      state.entries[key] = value
      state.height = max(state.height, value.height + 1)
    }
  }
}

/// A key of a map. All keys are strings except in YAML documents.
package enum TemplateMapKey: Sendable, Hashable {
  case null
  case bool(Bool)
  case int(Int64)
  case float(Double)
  case string(ByteString)

  package var value: TemplateValue {
    switch self {
    case .null: .null
    case .bool(let value): .bool(value)
    case .int(let value): .int(value)
    case .float(let value): .float(value)
    case .string(let value): .string(value)
    }
  }
}

extension TemplateMapKey: Comparable {
  /// Go sorts keys of different types by type, and then by value.
  package static func < (a: TemplateMapKey, b: TemplateMapKey) -> Bool {
    switch (a, b) {
    case (.bool(let a), .bool(let b)): !a && b
    case (.int(let a), .int(let b)): a < b
    case (.float(let a), .float(let b)): a < b
    case (.string(let a), .string(let b)): a < b
    default: a.rank < b.rank
    }
  }

  private var rank: Int {
    switch self {
    case .null: 0
    case .string: 1
    case .int: 2
    case .float: 3
    case .bool: 4
    }
  }
}
