internal import AccessPolicy
internal import EngineAPI
internal import JSONText
internal import Kernel
internal import Primitives

/// Compares somebody's capabilities before and after a change of policies, at the paths that the policies' rules name.
struct CapabilityComparison {
  /// The names of the policies granted to somebody, as one set for each way in which they are logged in.
  typealias GrantedPolicies = Set<StringSet>

  /// The maximum number of paths at which capabilities are compared before and after a change of policies. It limits
  /// the response, in which each path can appear once for everybody who is granted the policies.
  private static let maxPaths: Int = 500

  private let store: PolicyStore
  private let replacement: Policy?
  /// A cache of gained and lost capabilities, keyed by somebody's policies before and after a change, because most
  /// users and roles share a few sets of policies.
  private var known: [[GrantedPolicies]: JSONObject] = [:]

  init(_ store: PolicyStore, replacing replacement: Policy? = nil) {
    self.store = store
    self.replacement = replacement
  }

  /// Returns the effect of a change of somebody's policies as the fields `gains` and `loses`, each a list of paths with
  /// the capabilities that are gained or lost there.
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

  /// Returns a function that gives somebody's capabilities at a policy rule's path, combined over the policy sets of
  /// all their logins. An ordinary path is evaluated as a request path. A templated path would not match its own rule,
  /// so such rules are compared as they are written.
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
