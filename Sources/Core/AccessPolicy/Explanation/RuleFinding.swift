internal import Primitives

/// A rule that does not do just what it says.
package struct RuleFinding: Sendable, Equatable {
  package enum Kind: String, Sendable {
    /// Normal forms or converted values make it apply to more or fewer requests than its text.
    case changed
    /// It denies its path, because it has a restriction that Coffer cannot enforce.
    case unenforceable
  }

  package let line: Int
  package let path: String
  package let kind: Kind
  package let text: String
}

extension Policy {
  /// The normal form of a path, what its route declares, and whether its object can be reached at other paths.
  package typealias RouteOfPath = (path: String, meaning: RequestMeaning, hasOtherPaths: Bool)

  package func findings(_ withheld: WithheldRules, route: (String) throws -> RouteOfPath) rethrows -> [RuleFinding] {
    try rules.flatMap { rule in
      if let key = restrictionsWithoutEffect.first(where: { $0.path == rule.text })?.key {
        return [
          RuleFinding(
            line: rule.line, path: rule.text, kind: .unenforceable,
            text: "Coffer cannot enforce \(key), so the rule denies its path.")
        ]
      }
      return try rule.changes(withheld, route).map {
        RuleFinding(line: rule.line, path: rule.text, kind: .changed, text: $0)
      }
    }
  }
}

extension Policy.Rule {
  fileprivate func changes(_ withheld: WithheldRules, _ route: (String) throws -> Policy.RouteOfPath) rethrows
    -> [String]
  {
    var texts: [String] = []
    let pattern = PolicyPath(path.sample)
    let (_, meaning, hasOtherPaths) = try route(pattern.sample)
    let normal = pattern.normalized(for: meaning)
    if normal != pattern { texts.append("It applies to every spelling of \"\(normal.policySyntax)\".") }
    let denies = permissions.capabilities.contains(.deny)
    if !denies, case .prefix(let bytes) = pattern, bytes.last == UInt8(ascii: "/") {
      let folder = try route(pattern.description)
      if folder.meaning.slashIsOptional {
        texts.append("It does not apply to \"\(pattern.description)\", which means \"\(folder.path)\".")
      }
    }
    if denies || permissions.hasLimits {
      for other in meaning.otherNames where !normal.matches(Array(other.path.utf8)[...]) {
        texts.append("It also restricts other names of its route, such as \"\(other.path)\".")
        break
      }
    }
    if denies, hasOtherPaths { texts.append("It also refuses requests that reach the same object at another path.") }
    let limited = permissions.parameters.names.filter { meaning.parameters?.parameter($0) != nil }
    if !limited.isEmpty {
      texts.append("It compares the converted values of \(limited.joined(separator: ", ")), also under older names.")
    }
    let affected = withheld.entityCount(of: self)
    if affected > 0 {
      texts.append("It grants nothing to entities whose value is empty or has a slash. There are \(affected) of them.")
    }
    return texts
  }
}
