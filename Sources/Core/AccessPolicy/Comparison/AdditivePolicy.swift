package import IdentityTemplates
internal import JSONText
package import Primitives

/// A policy that gives one person some access, and nothing else.
///
/// A new rule replaces the more general ones in its paths. So the policy repeats their denials and approvals there. It
/// never repeats a right, which would outlast its source. A comparison shows the rights that it hides.
package struct AdditivePolicy {
  /// A place where the person still lacks some of the access, or has it only under a condition.
  package struct Exception {
    package enum Reason: String, CaseIterable { case denied, missing, approval, limited }

    package let place: AccessDifference
    package let reason: Reason
    package let capabilities: StringSet
  }

  private struct Rule: Equatable {
    var capabilities: StringSet
    var control: ControlGroup = ControlGroup()
  }

  /// No stored policy has this name.
  package static let name: String = ""
  /// Each round can uncover the rules that those of the last one hide.
  private static let maxRounds: Int = 6

  private let wanted: CompiledACL
  private let logins: [[Policy]]
  private let subject: TemplateSubject?
  private let meaning: AccessDifference.Meaning
  private let wantedRules: StringMap<Rule>
  private var rules: StringMap<Rule> = [:]

  /// - Parameters:
  ///   - wanted: rules with nothing but capabilities.
  ///   - logins: the policies of each way in which the person is logged in.
  ///   - own: those that are attached to the person, and so outlast groups and logins.
  ///   - mayRead: whether the caller may read a policy. The others are not repeated.
  package init(
    giving wanted: Policy, to logins: [[Policy]], own: [Policy], subject: TemplateSubject?,
    meaning: @escaping AccessDifference.Meaning,
    mayRead: (String) throws -> Bool
  ) throws {
    self.wanted = CompiledACL([wanted], subject: nil)
    self.logins = logins
    self.subject = subject
    self.meaning = meaning
    for rule in wanted.outlines { rules[rule.path] = Rule(capabilities: StringSet(rule.capabilities)) }
    wantedRules = rules
    for _ in 0..<Self.maxRounds {
      let known = rules
      try repeatHiddenRules(mayRead: mayRead)
      if rules == known { break }
    }
    // A rule can become needless when another one is gone.
    for _ in 0..<2 { try dropNeedlessRules() }
    if rules.values.allSatisfy({ $0.capabilities.contains("deny") }) || isContained(in: own) { rules = [:] }
  }

  /// Empty if everything is denied, or if the person's own policies have these rules.
  package var text: String { Self.text(of: rules) }

  /// The rules that deny or need an approval, because those of the person do that already.
  package var repeated: [(path: String, capabilities: StringSet)] {
    rules.sorted { $0.key < $1.key }.filter { _, rule in
      rule.capabilities.contains("deny")
        || rule.control.controlled.sortedNames.contains(where: rule.capabilities.contains)
    }.map { ($0.key, $0.value.capabilities) }
  }

  /// Nil if the policies have too many rules to tell.
  package func exceptions() throws -> [Exception]? {
    var found: [Exception] = []
    for acl in try acls(with: rules) {
      guard let places = wanted.comparisons(with: acl, around: Set(wanted.rules.keys), meaning: meaning) else {
        return nil
      }
      for place in places {
        let asked = place.before.capabilities
        let lacking = place.capabilities(.loses)
        let conditions: [(Exception.Reason, StringSet)] = [
          (place.after.isDenied ? .denied : .missing, lacking),
          (.approval, StringSet(place.after.controlled.filter(asked.contains))),
          (.limited, place.after.isLimited ? asked.subtracting(lacking) : []),
        ]
        for (reason, names) in conditions where !names.isEmpty {
          if found.contains(where: { $0.reason == reason && $0.place.path == place.path }) { continue }
          found.append(Exception(place: place, reason: reason, capabilities: names))
        }
      }
    }
    return found
  }

  private func acls(with rules: StringMap<Rule>) throws -> [CompiledACL] {
    let policy = try Policy(name: Self.name, text: Self.text(of: rules))
    return logins.map { CompiledACL($0 + [policy], subject: subject) }
  }

  private mutating func repeatHiddenRules(mayRead: (String) throws -> Bool) throws {
    for (old, new) in try zip(acls(with: [:]), acls(with: rules)) {
      for place in old.comparisons(with: new, around: Set(wanted.rules.keys), meaning: meaning) ?? []
      where place.region.isPattern {
        guard let sample = place.region.samples(maxDepth: 0).first,
          try place.deciders.before?.policies.contains(where: { try mayRead($0.name) }) != false
        else { continue }
        let asked = wanted.outcome(ofRulesFor: AccessRequest(AccessOperation(askedAt: sample), path: sample))
          .capabilities
        let isHidden = [.liftedDenials, .liftedApprovals].contains { !place.capabilities($0).isEmpty }
        // A more general rule decides about the list of a folder, unless the folder has one of its own.
        let lacksList =
          sample.hasSuffix("/") && !place.before.isDenied && !place.after.capabilities.isSuperset(of: asked)
        guard isHidden || lacksList else { continue }
        var rule = rules[place.path] ?? Rule(capabilities: asked)
        rule.control.join(place.before.control)
        rules[place.path] =
          place.before.isDenied || rule.capabilities.contains("deny") ? Rule(capabilities: ["deny"]) : rule
      }
    }
  }

  private mutating func dropNeedlessRules() throws {
    // A wanted rule stays, so that the access outlasts its other sources.
    for path in rules.keys.sorted() where rules[path]?.capabilities != wantedRules[path]?.capabilities {
      var fewer = rules
      fewer[path] = nil
      let isNeedless = try zip(acls(with: rules), acls(with: fewer)).allSatisfy { with, without in
        with.differences(to: without, meaning: meaning)?.isEmpty == true
      }
      if isNeedless { rules = fewer }
    }
  }

  private func isContained(in policies: [Policy]) -> Bool {
    let outlines = policies.flatMap(\.outlines)
    return rules.allSatisfy { path, rule in
      StringSet(outlines.filter { $0.path == path }.flatMap(\.capabilities)).isSuperset(of: rule.capabilities)
    }
  }

  private static func text(of rules: StringMap<Rule>) -> String {
    func quoted(_ text: String) -> String { JSONText(JSONValue.string(text)).string }
    func list(_ names: [String]) -> String { "[" + names.map(quoted).joined(separator: ", ") + "]" }
    return rules.sorted { $0.key < $1.key }.map { path, rule in
      var lines = ["path \(quoted(path)) {", "  capabilities = \(list(rule.capabilities.sorted()))"]
      var factors: [String] = []
      for factor in rule.control.factors {
        let controlled = factor.controlled.sortedNames.filter(rule.capabilities.contains)
        if controlled.isEmpty { continue }
        factors += [
          "    factor \(quoted(factor.name)) {", "      controlled_capabilities = \(list(controlled))",
          "      identity {",
          "        group_names = \(list(factor.groupNames))", "        approvals   = \(factor.approvals)", "      }",
          "    }",
        ]
      }
      let ttl = rule.control.ttl.map { ["    ttl = \(quoted($0.goDescription))"] } ?? []
      if !factors.isEmpty { lines += ["  control_group = {"] + ttl + factors + ["  }"] }
      return (lines + ["}\n"]).joined(separator: "\n")
    }.joined(separator: "\n")
  }
}
