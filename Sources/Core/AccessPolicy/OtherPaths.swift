internal import Primitives

extension CompiledACL {
  /// The rules of the ceiling and for other paths that must allow a request, too. They never grant anything.
  /// - Parameter own: the rule that decides about the path of the request.
  func limitingRules(
    beside own: DecidingRule, for operation: AccessOperation, path: String, _ meaning: RequestMeaning
  ) -> [DecidingRule] {
    let above = ceiling?.writtenRules(for: AccessRequest(operation, path: path, meaning: meaning)) ?? []
    if meaning.otherNames.isEmpty && meaning.otherPaths.isEmpty { return above }
    let bytes = self.bytes(path, of: operation)
    let meaning = meaning.prefixed(base)
    let mine = pattern(of: own, path: bytes).normalized(for: meaning)

    func limitingRule(for other: RequestMeaning.OtherPath, isName: Bool) -> DecidingRule? {
      guard let rule = rule(for: operation, path: other.path, spelledAs: other.meaning) else { return nil }
      let otherBytes = self.bytes(other.path, of: operation)
      let theirs = pattern(of: rule, path: otherBytes)
      // Such a rule has competed for the request itself.
      if theirs.normalized(for: meaning).matches(bytes, of: operation) { return nil }
      let isMoreSpecific =
        mine.matches(otherBytes, of: operation)
        || theirs.namedBytes(other.meaning.prefixed(base)) > mine.namedBytes(meaning)
      if rule.denies || (isName && isMoreSpecific) { return DecidingRule(theirs, rule.permissions) }
      return rule.permissions.factorsAlone.map { DecidingRule(theirs, $0) }
    }
    return above + meaning.otherNames.compactMap { limitingRule(for: $0, isName: true) }
      + meaning.otherPaths.compactMap { limitingRule(for: $0, isName: false) }
  }

  /// The deciding rules, without their positions in this ACL.
  private func writtenRules(for request: AccessRequest) -> [DecidingRule] {
    let path = bytes(request.path, of: request.operation)
    return decidingRules(for: request).map { DecidingRule(pattern(of: $0, path: path), $0.permissions) }
  }
}

extension PolicyPath {
  /// How much of the names in a path the rule fixes. Unlike its length, this is the same under each name of a route.
  fileprivate func namedBytes(_ meaning: RequestMeaning) -> Int {
    precedence.map { max(0, $0.firstWildcard - meaning.fixedBytes) } ?? .max
  }
}
