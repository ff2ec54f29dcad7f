internal import KubernetesClient
internal import Primitives

/// Secrets with the same name and the same contents in several namespaces.
struct EqualSecrets {
  /// Secrets that are one, with the original first if it is known.
  struct Group {
    var secrets: [ClusterSecret]
    /// The programs that copied them.
    var copiers: [String]
  }

  let secrets: [ClusterSecret]

  /// - Parameter secrets: in any order, with different names.
  static func all(_ secrets: [ClusterSecret]) -> [EqualSecrets] {
    var classes: [[ClusterSecret]] = []
    var byName: StringMap<[Int]> = [:]
    for secret in secrets {
      let candidates = byName[secret.name.name] ?? []
      if let found = candidates.first(where: { classes[$0][0].hasSameContents(as: secret) }) {
        classes[found].append(secret)
      } else {
        byName[secret.name.name, default: []].append(classes.count)
        classes.append([secret])
      }
    }
    return classes.map { EqualSecrets(secrets: $0) }
  }

  /// Secrets become one only if a program copied them, or if a person says so.
  /// - Parameters:
  ///   - jobs: programs of which a person says that they copy Secrets.
  ///   - confirmed: copies of which a person says so.
  func groups(jobs: [String], confirmed: [ConfirmedCopies]) -> [Group] {
    if secrets.count == 1 { return [Group(secrets: secrets, copiers: [])] }
    var groups: [Group] = []
    var originals = secrets
    for (origin, copies) in verifiedCopies(jobs) {
      let copied = copies.map(\.secret)
      originals.removeAll { original in copied.contains { $0.name == original.name } }
      groups.append(
        Group(secrets: (origin.map { [$0] } ?? []) + copied, copiers: copies.map(\.evidence.manager).unique))
    }
    originals.removeAll { original in groups.contains { $0.secrets.contains { $0.name == original.name } } }
    groups += originals.map { Group(secrets: [$0], copiers: []) }
    for copies in confirmed {
      let isMeant = { (group: Group) in group.secrets.contains { copies.names.contains($0.name) } }
      let meant = groups.filter(isMeant)
      guard meant.count > 1 else { continue }
      groups.removeAll(where: isMeant)
      // The one that others were copied from stays the first.
      let sorted = meant.sorted { ($0.copiers.isEmpty ? 1 : 0) < ($1.copiers.isEmpty ? 1 : 0) }
      groups.append(Group(secrets: sorted.flatMap(\.secrets), copiers: sorted.flatMap(\.copiers).unique))
    }
    return groups
  }

  private typealias Copy = (secret: ClusterSecret, evidence: CopyEvidence)

  /// The copies of each original, which is nil if it is unknown or has other contents now.
  private func verifiedCopies(_ jobs: [String]) -> [(origin: ClusterSecret?, copies: [Copy])] {
    let copies = secrets.compactMap { secret in CopyEvidence(secret, jobs: jobs).map { (secret: secret, evidence: $0) }
    }
    let others = secrets.filter { secret in !copies.contains { $0.secret.name == secret.name } }
    var families: [[Copy]] = []
    for copy in copies {
      let relative = families.firstIndex { family in
        let first = family[0].evidence
        return first.source == copy.evidence.source && (first.source != nil || first.manager == copy.evidence.manager)
      }
      if let relative { families[relative].append(copy) } else { families.append([copy]) }
    }
    return families.map { family in (Self.origin(of: family[0].evidence, among: others), family) }
  }

  private static func origin(of evidence: CopyEvidence, among others: [ClusterSecret]) -> ClusterSecret? {
    if let source = evidence.source { return others.first { $0.name == source } }
    if evidence.prefix.isEmpty { return others.count == 1 ? others[0] : nil }
    let marked = others.filter { other in
      other.object.annotations.keys.contains { $0.hasPrefix(evidence.prefix) }
        || other.object.labels.keys.contains { $0.hasPrefix(evidence.prefix) }
    }
    return marked.count == 1 ? marked[0] : nil
  }
}

/// Copies that a person confirmed, as `shop,web/registry`: the namespaces, and the name that they have there.
struct ConfirmedCopies: Sendable, Equatable, CustomStringConvertible {
  let names: [ObjectName]

  init?(_ text: String) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    guard parts.count == 2 else { return nil }
    names = parts[0].split(separator: ",").map { ObjectName(namespace: String($0), name: String(parts[1])) }
    guard names.count > 1 else { return nil }
  }

  init(_ names: [ObjectName]) { self.names = names }

  var description: String { names.map(\.namespace).joined(separator: ",") + "/" + (names.first?.name ?? "") }
}

extension [String] {
  /// Each text once, in the order of their first occurrences.
  var unique: [String] {
    var seen = StringSet()
    return filter { seen.insert($0).inserted }
  }
}
