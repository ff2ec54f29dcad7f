internal import IdentityTemplates
package import JSONText
internal import Primitives

/// A rule, for comparisons with mounts and routes.
package struct RuleOutline: Sendable {
  let rule: Policy.Rule

  package var line: Int { rule.line }
  /// As written, without a leading slash.
  package var path: String { rule.text.after(prefix: "/").map(String.init) ?? rule.text }
  package var capabilities: [String] { rule.permissions.names }
  package var denies: Bool { rule.permissions.capabilities.contains(.deny) }
  /// True if the policy's own warnings say that it matches nothing.
  package var isMalformed: Bool { UnreachablePath.reason(rule.path) != nil }

  package var selectors: [String] {
    rule.path.pieces.compactMap { if case .selector(let selector) = $0 { selector } else { nil } }
  }

  /// The paths for all values of the templates.
  package var shape: PathShape { PathShape(rule.path, value: anyValue) }
  /// The paths for an ordinary name in the place of each template.
  package var sampleShape: PathShape { PathShape(rule.path) { _ in PathShape("x") } }

  /// Whether some values of the templates make the rule match a spelling of the path.
  /// - Parameter value: nil for a selector that can have any value.
  package func canMatch(_ path: String, value: (_ selector: String) -> String?) -> Bool {
    let shape = PathShape(rule.path) { value($0).map { PathShape($0) } ?? anyValue($0) }.lowercased
    return [path, path.hasSuffix("/") ? String(path.dropLast()) : path + "/"].contains {
      shape.overlaps(PathShape($0).lowercased)
    }
  }

  /// The rule as the namespace at `prefix` would write it. Nil unless its text starts with that.
  package func relative(to prefix: String) -> RuleOutline? {
    guard let rest = path.after(prefix: prefix).map(String.init),
      let template = PathTemplate(rest)
    else { return nil }
    var moved = rule
    moved.path = template
    moved.text = rest
    return RuleOutline(rule: moved)
  }

  private func anyValue(_ selector: String) -> PathShape {
    rule.allowsSlashes || rule.permissions.capabilities.contains(.deny) || TemplateSubject.isPath(selector)
      ? .anyText : .anySegment
  }
}

extension Policy {
  package var outlines: [RuleOutline] { rules.map { RuleOutline(rule: $0) } }

  /// Whether it has rules, and all of them are denials.
  package var onlyDenies: Bool { !rules.isEmpty && rules.allSatisfy { $0.permissions.capabilities.contains(.deny) } }

  /// Whether its rules have nothing but capabilities and fixed paths.
  package var onlyGrants: Bool {
    !templated
      && rules.map(\.permissions).allSatisfy {
        $0.capabilities.grantsAnything && $0.control.isEmpty && $0.limits == nil
      }
  }

  /// The path and the capabilities of each rule.
  package var ruleSummary: JSONValue {
    .array(
      outlines.map { outline in
        var rule: JSONObject = ["path": .string(outline.path), "capabilities": .strings(outline.capabilities)]
        if !outline.rule.permissions.control.factors.isEmpty { rule["needs_approval"] = true }
        return .object(rule)
      })
  }
}
