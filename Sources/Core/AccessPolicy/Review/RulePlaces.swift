internal import Primitives

/// Divides paths into the places in which the same rules match, so that one request tells the access to a whole place.
///
/// The places are the patterns of the rules and all their overlaps. A path belongs to the smallest place that has it.
package struct RulePlaces {
  package struct Place {
    /// In the syntax of policies.
    package let text: String
    /// A path that is in no smaller place.
    package let sample: String
    /// The indexes of the smallest places that contain it.
    package let parents: [Int]
  }

  private static let maxPlaces: Int = 400

  package let places: [Place]

  /// Nil if there are too many places.
  /// - Parameters:
  ///   - areas: the places are the rest of the paths after these prefixes, such as `secret/data/`.
  ///   - scope: one path, or all that begin with it if it is empty or ends with a slash.
  ///   - areNames: whether a slash at the end of a path means nothing, as for the names of secrets.
  package init?(of acls: [CompiledACL], areas: [String], scope: String, areNames: Bool) {
    let whole = Self.region(ofScope: scope)
    var regions: Set<PathRegion> = []
    for acl in acls {
      for area in areas {
        for var pattern in (acl.ceiling ?? acl).rules.keys.compactMap({ $0.relative(to: acl.base + area.utf8) }) {
          if areNames, case .exact(let name) = pattern, name.last == UInt8(ascii: "/") {
            pattern = .exact(name.dropLast())
          }
          if pattern != .exact([]), let region = PathRegion(pattern).intersection(whole) { regions.insert(region) }
        }
      }
    }
    let patterns = regions.filter { !$0.isOnePath }
    var open = Array(patterns)
    while let region = open.popLast(), regions.count <= Self.maxPlaces {
      open += patterns.compactMap(region.intersection).filter { regions.insert($0).inserted }
    }
    guard regions.count <= Self.maxPlaces else { return nil }
    places = Self.places(regions.sorted { $0.text < $1.text })
  }

  /// Whether the path of a rule, taken as it is written, has something in common with a scope.
  package static func overlaps(_ rule: RuleOutline, scope: String) -> Bool {
    rule.shape.overlaps(scope.hasSuffix("/") ? PathShape(scope) + .anyText : PathShape(scope))
  }

  private static func region(ofScope scope: String) -> PathRegion {
    PathRegion(scope.isEmpty || scope.hasSuffix("/") ? .prefix(Array(scope.utf8)) : .exact(Array(scope.utf8)))
  }

  private static func places(_ regions: [PathRegion]) -> [Place] {
    let maxDepth = (regions.map(\.depth).max() ?? 0) + 1
    // A region that smaller ones cover completely has no path of its own.
    let sampled = regions.compactMap { region -> (region: PathRegion, sample: String)? in
      let smaller = region.isOnePath ? [] : regions.filter { $0 != region && region.contains($0) }
      return region.samples(maxDepth: maxDepth).first { sample in
        let path = PathRegion(.exact(Array(sample.utf8)))
        return !smaller.contains { $0.contains(path) }
      }.map { (region, $0) }
    }
    let wide = sampled.indices.filter { !sampled[$0].region.isOnePath }
    return sampled.map { region, sample in
      let around = wide.filter { sampled[$0].region != region && sampled[$0].region.contains(region) }
      let parents = around.filter { one in
        !around.contains { $0 != one && sampled[one].region.contains(sampled[$0].region) }
      }
      return Place(text: region.text, sample: sample, parents: parents)
    }
  }
}

extension CompiledACL {
  /// The policies of the rule that denies a request, or else of the rule of its path.
  package func decidingPolicies(for request: AccessRequest) -> [PolicyName] {
    let rules = decidingRules(for: request)
    return (rules.first(where: \.denies) ?? rules.first)?.permissions.policyNames ?? []
  }

  /// The policies with a `deny` that matches the path, but loses against a rule that is no mere exception to it.
  package func overriddenDenials(for request: AccessRequest) -> [PolicyName] {
    guard hasDenials, let own = decidingRules(for: request).first, !own.denies else { return [] }
    let path = bytes(request.path, of: request.operation)
    let winner = PathRegion(pattern(of: own, path: path))
    return rules.flatMap { pattern, permissions -> [PolicyName] in
      guard permissions.capabilities.contains(.deny) else { return [] }
      let region = PathRegion(pattern)
      return region.contains(PathRegion(.exact(path))) && !region.contains(winner) ? permissions.policyNames : []
    }
  }
}
