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
  func value(in value: JSONValue) -> JSONValue? { Self.follow(steps[...], value) }

  /// - Complexity: each level of recursion uses up one step, and paths have few steps.
  private static func follow(_ steps: ArraySlice<Step>, _ start: JSONValue) -> JSONValue? {
    var value = start
    var rest = steps
    while let step = rest.popFirst() {
      switch step.kind {
      case .member(let pattern):
        guard let member = pattern.member(of: value) else { return nil }
        value = member
      case .each:
        guard let elements = value.arrayValue else { return nil }
        if rest.first?.isPiped ?? true { value = .int(elements.count) } else { value = collect(elements, &rest) }
      case .first(let query):
        guard let element = value.arrayValue?.first(where: query.matches) else { return nil }
        value = element
      case .all(let query):
        guard let elements = value.arrayValue?.filter(query.matches) else { return nil }
        if rest.first?.isPiped ?? true { value = .array(elements) } else { value = collect(elements, &rest) }
      case .modifier(let modifier):
        guard let result = modifier.apply(value) else { return nil }
        value = result
      }
    }
    return value
  }

  /// Applies the steps up to the next `|` to each element. Elements without a result are left out.
  private static func collect(_ elements: [JSONValue], _ rest: inout ArraySlice<Step>) -> JSONValue {
    let steps = rest.prefix { !$0.isPiped }
    rest = rest.dropFirst(steps.count)
    return .array(elements.compactMap { follow(steps, $0) })
  }
}
