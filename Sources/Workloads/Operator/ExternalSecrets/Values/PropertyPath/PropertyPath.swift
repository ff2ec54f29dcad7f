internal import JSONText
internal import Primitives

/// A path into a JSON value, in the syntax of gjson, which manifests use in `property`: `users.1.name`, `users.#.name`,
/// `users.#(name=="web").id`, `data*.ho?t`.
struct PropertyPath: Sendable {
  struct Step: Sendable {
    enum Kind: Sendable {
      /// A member of an object or the index of a list element.
      case member(NamePattern)
      /// `#`: the number of elements, or all of them if the path goes on.
      case each
      case first(ElementQuery)
      case all(ElementQuery)
      case modifier(PathModifier)
    }

    let kind: Kind
    /// The step follows a `|`: it applies to the whole result, not to each element.
    let isPiped: Bool
  }

  private let steps: [Step]

  init(_ text: String) throws(SyncFailure) {
    var parser = PathParser(text)
    steps = try parser.steps()
  }

  init(_ steps: [Step]) { self.steps = steps }

  /// Nil if nothing is there.
  func value(in value: JSONValue, _ budget: NameBudget) throws(SyncFailure) -> JSONValue? {
    try Self.follow(steps[...], value, budget)
  }

  /// - Complexity: each level of recursion uses up one step, and paths have few steps.
  private static func follow(_ steps: ArraySlice<Step>, _ start: JSONValue, _ budget: NameBudget) throws(SyncFailure)
    -> JSONValue?
  {
    var value = start
    var rest = steps
    while let step = rest.popFirst() {
      try budget.spend(1 + (value.arrayValue?.count ?? value.objectValue?.count ?? 0))
      switch step.kind {
      case .member(let pattern):
        try budget.spend(value.objectValue?.members.reduce(0) { $0 + pattern.steps(for: $1.name) } ?? 0)
        guard let member = pattern.member(of: value) else { return nil }
        value = member
      case .each:
        guard let elements = value.arrayValue else { return nil }
        value = rest.first?.isPiped ?? true ? .int(elements.count) : try collect(elements, &rest, budget)
      case .first(let query):
        guard let element = try query.select(from: value, limit: 1, budget)?.first else { return nil }
        value = element
      case .all(let query):
        guard let elements = try query.select(from: value, limit: .max, budget) else { return nil }
        value = rest.first?.isPiped ?? true ? .array(elements) : try collect(elements, &rest, budget)
      case .modifier(let modifier):
        try budget.spend(value.stringValue?.utf8.count ?? 0)
        let result = modifier.apply(value)
        // Without a result, the text was too long, and has taken its time.
        try budget.spend(result.map { $0.stringValue?.utf8.count ?? 0 } ?? (modifier == .toText ? 1 << 20 : 0))
        guard let result else { return nil }
        value = result
      }
    }
    return value
  }

  /// Applies the steps up to the next `|` to each element. Elements without a result are left out.
  private static func collect(_ elements: [JSONValue], _ rest: inout ArraySlice<Step>, _ budget: NameBudget)
    throws(SyncFailure) -> JSONValue
  {
    let steps = rest.prefix { !$0.isPiped }
    rest = rest.dropFirst(steps.count)
    var results: [JSONValue] = []
    for element in elements {
      if let result = try follow(steps, element, budget) { results.append(result) }
    }
    return .array(results)
  }
}
