internal import Primitives

/// What the rules say about a folder and those below it. Paths of folders end with a slash.
extension CompiledACL {
  /// Whether a list or scan can leave out anything.
  package var hidesNames: Bool {
    ceiling?.hidesNames == true || rules.values.contains { $0.closesFolder || !$0.keyFilters.isEmpty }
  }

  /// Whether a scan of the folder can leave out a subfolder whose list would be refused.
  package func closesFolders(below folder: String) -> Bool {
    if ceiling?.closesFolders(below: folder) == true { return true }
    let start = bytes(folder, of: .scan)
    let own = rule(for: .scan, path: folder).map { pattern(of: $0, path: start) }
    if !isRoot, own?.parts.isOpen != true, !grantsNames(in: folder + "\0/\0/") { return true }
    return rules.contains { pattern, permissions in
      guard permissions.closesFolder || permissions.capabilities.isDisjoint(with: [.list, .scan]),
        pattern.relative(to: start) != nil
      else { return false }
      // The rule of the scan overrides more general ones in all subfolders.
      guard case .prefix(let prefix)? = own, let theirs = pattern.precedence else { return true }
      return theirs >= Precedence(prefix: prefix)
    }
  }

  /// The subfolders that the rules with `list` or `scan` name, sorted. They lead a search through a folder that the
  /// token may not list.
  package func namedSubfolders(of folder: String) -> [String] {
    let start = bytes(folder, of: .list)
    var names: StringSet = []
    for (pattern, permissions) in rules where !permissions.capabilities.isDisjoint(with: [.list, .scan]) {
      guard let (segments, isOpen) = pattern.relative(to: start)?.parts,
        case .literal(let bytes)? = segments.dropLast(isOpen ? 1 : 0).first
      else { continue }
      let name = String(decoding: bytes, as: UTF8.self)
      if !["", ".", ".."].contains(name) { names.insert(name + "/") }
    }
    return names.sorted()
  }

  func grantsNames(in folder: String) -> Bool {
    [AccessOperation.scan, .list].contains {
      if case .denied = verdict(onAny: AccessRequest($0, path: folder)) { false } else { true }
    }
  }

  /// Whether a scan from above may show the names in the folder.
  func opens(_ folder: String, approved: [ControlGroup.Factor]) -> Bool {
    if ceiling?.opens(folder, approved: approved) == false { return false }
    guard let closest = rule(for: .scan, path: folder) else { return true }
    let operations: [AccessOperation] = closest.permissions.capabilities.contains(.scan) ? [.scan] : [.scan, .list]
    return operations.allSatisfy { !denies($0, folder) && factors(ofFolder: folder, $0).allSatisfy(approved.contains) }
  }

  func factors(ofFolder folder: String, _ operation: AccessOperation) -> [ControlGroup.Factor] {
    let own = rule(for: operation, path: folder)?.permissions.control.concerning(CapabilitySet(operation))?.factors
    return (own ?? []) + (ceiling?.factors(ofFolder: folder, operation) ?? [])
  }

  /// A rule for `*` decides whether `hr/` may be listed, also if there is one for `hr/*`. The filter is still that of
  /// the latter, which is the one that a scan finds.
  func keyFilters(
    _ operation: AccessOperation, _ folder: String, _ meaning: RequestMeaning = RequestMeaning()
  ) -> [KeyFilter] {
    let above = ceiling?.keyFilters(operation, folder, meaning) ?? []
    guard let closest = rule(for: .scan, path: folder, spelledAs: meaning)?.permissions else { return above }
    if !closest.capabilities.isDisjoint(with: [.list, CapabilitySet(operation)]) { return closest.keyFilters + above }
    return (rule(for: .list, path: folder, spelledAs: meaning)?.permissions.keyFilters ?? []) + above
  }
}

extension Permissions {
  fileprivate var closesFolder: Bool { capabilities.contains(.deny) || control.controlled.contains(.scan) }
}
