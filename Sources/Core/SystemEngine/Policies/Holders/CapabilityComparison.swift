internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// Compares what somebody may do before and after a change, at the paths of the rules that come or go.
struct CapabilityComparison {
  /// The names of policies, for each way in which somebody is logged in.
  typealias GrantedPolicies = Set<StringSet>

  /// Each path can appear in the row of each holder.
  private static let maxPaths: Int = 500

  private let store: PolicyStore
  private let replacement: Policy?
  /// Most holders share a few sets of policies.
  private var known: [[GrantedPolicies]: JSONObject] = [:]

  init(_ store: PolicyStore, replacing replacement: Policy? = nil) {
    self.store = store
    self.replacement = replacement
  }

  /// The fields `gains` and `loses`, each a list of paths with capabilities.
  mutating func difference(from before: GrantedPolicies, to after: GrantedPolicies) throws -> JSONObject {
    if let result = known[[before, after]] { return result }
    let old = try before.map { try policies($0, with: nil) }
    let new = try after.map { try policies($0, with: replacement) }
    let rules = (old + new).flatMap { $0 }.flatMap(\.outlines)
    let templates = StringSet(rules.filter { !$0.selectors.isEmpty }.map(\.path))
    let had = Self.capabilities(of: old, templates)
    let has = Self.capabilities(of: new, templates)
    var gains: [JSONValue] = []
    var losses: [JSONValue] = []
    for path in StringSet(rules.map(\.path)).sorted() {
      let first = had(path)
      let second = has(path)
      gains += Self.row(path, second.subtracting(first))
      losses += Self.row(path, first.subtracting(second))
    }
    guard gains.count + losses.count <= Self.maxPaths else {
      throw EngineError.invalid("the change concerns more than \(Self.maxPaths) paths")
    }
    let result: JSONObject = ["gains": .array(gains), "loses": .array(losses)]
    known[[before, after]] = result
    return result
  }

  private func policies(_ names: StringSet, with replacement: Policy?) throws -> [Policy] {
    try names.sorted().compactMap { try $0 == replacement?.name ? replacement : store.policy($0) }
  }

  /// A rule's path matches itself as a request. That of a template does not, so those are compared as they are written.
  private static func capabilities(of logins: [[Policy]], _ templates: StringSet) -> (_ path: String) -> StringSet {
    let compiled: [(acl: CompiledACL, templates: [RuleOutline])] = logins.map { policies in
      (CompiledACL(policies, subject: nil), policies.flatMap(\.outlines).filter { !$0.selectors.isEmpty })
    }
    return { path in
      StringSet(
        compiled.flatMap { login -> [String] in
          let written: [String] =
            templates.contains(path) ? login.templates.filter { $0.path == path }.flatMap(\.capabilities) : []
          let names = written.isEmpty ? login.acl.capabilities(path) : written
          return names.contains("deny") ? [] : names
        })
    }
  }

  private static func row(_ path: String, _ capabilities: StringSet) -> [JSONValue] {
    capabilities.isEmpty ? [] : [["path": .string(path), "capabilities": .strings(capabilities.sorted())]]
  }
}
