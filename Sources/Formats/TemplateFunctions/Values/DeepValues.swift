internal import GoTemplate
internal import Primitives

/// Functions that go through nested lists and maps. They charge each element, because a small template can build values
/// that contain the same list many times.
enum DeepValues {
  /// Whether types and contents are the same (Go's `reflect.DeepEqual`).
  static func areEqual(
    _ a: TemplateValue, _ b: TemplateValue, _ execution: TemplateExecution
  ) throws(TemplateError) -> Bool {
    try execution.spend(steps: 1 + min(a.textBytes, b.textBytes) / 64)
    switch (a, b) {
    case (.null, .null), (.missing, .missing), (.null, .missing), (.missing, .null): return true
    case (.bool(let a), .bool(let b)): return a == b
    case (.int(let a, let first), .int(let b, let second)): return a == b && first == second
    case (.uint(let a, let first), .uint(let b, let second)): return a == b && first == second
    case (.float(let a), .float(let b)): return a == b
    case (.number(let a), .number(let b)): return a == b
    case (.string(let a), .string(let b)): return a == b
    case (.bytes(let a), .bytes(let b)): return a == b
    case (.list(let a), .list(let b)):
      guard a.elements == b.elements, a.values.count == b.values.count else { return false }
      if a === b { return true }
      try execution.enter()
      defer { execution.leave() }
      for (first, second) in zip(a.values, b.values) where try !areEqual(first, second, execution) { return false }
      return true
    case (.map(let a), .map(let b)):
      guard a.typeName == b.typeName, a.count == b.count else { return false }
      if a === b { return true }
      try execution.enter()
      defer { execution.leave() }
      let others = b.entries
      for (key, value) in a.entries {
        try execution.pay(.bytes, bytes: key.value.textBytes)
        guard let other = others[key], try areEqual(value, other, execution) else { return false }
      }
      return true
    case (.object(let first), .object(let second)):
      if first.typeName != second.typeName { return false }
      return try a.printed(execution) == b.printed(execution)
    default: return false
    }
  }

  static func copy(_ value: TemplateValue, _ execution: TemplateExecution) throws(TemplateError) -> TemplateValue {
    try execution.allocate(bytes: 24)
    switch value {
    case .list(let list):
      try execution.enter()
      defer { execution.leave() }
      try execution.allocate(bytes: 96)
      var values: [TemplateValue] = []
      for element in list.values { values.append(try copy(element, execution)) }
      return .list(values, of: list.elements)
    case .map(let map):
      try execution.enter()
      defer { execution.leave() }
      var entries = map.entries
      try execution.allocate(bytes: entries.count * 64)
      for (key, element) in entries {
        try execution.pay(.bytes, bytes: key.value.textBytes)
        entries[key] = try copy(element, execution)
      }
      return .map(TemplateMap(entries, elements: map.elements, hasAnyKeys: map.hasAnyKeys))
    default: return value
    }
  }

  /// Adds the entries of a map to another one, in all depths. Maps below stay shared, as in Go.
  /// - Parameter overwrites: whether the values of `source` replace others. Otherwise only empty values are replaced.
  static func merge(
    _ source: TemplateMap, into target: TemplateMap, overwrites: Bool, _ execution: TemplateExecution
  ) throws(TemplateError) {
    try execution.enter()
    defer { execution.leave() }
    for (key, value) in try source.sorted(execution) {
      try execution.spend(steps: 1)
      if case .map(let inner) = value, case .map(let existing)? = target[key] {
        if inner !== existing { try merge(inner, into: existing, overwrites: overwrites, execution) }
      } else if overwrites || !(target[key]?.isTrue ?? false) {
        try target.set(key, value, execution)
      }
    }
  }
}
