package import Primitives

/// Conditions for audit entries. An entry must match all of them.
package struct AuditQuery {
  /// Nil for all namespaces.
  private var namespace: String?
  /// Gets paths that are relative to the namespace if the query has one, and complete paths otherwise.
  package var includesPath: (String) -> Bool = { _ in true }
  /// In lower case. Each is a part of the path, the operation, the caller's name or address, a name in `changes`, or the
  /// ID of the request or of its approval.
  package private(set) var words: [String] = []
  /// Matches any of these, in the query's namespace or else in the root. An entity's ID also matches its requests.
  package var subjects: [AuditSubject] = []
  package var type = ""
  /// Matches any of these; empty for all operations.
  package var operations: [String] = []
  package var entityID = ""
  package var requestID = ""
  package var approvalID: String = ""
  /// Accessors in plain text, and as the device hashes them.
  package var accessors: [String] = []
  /// The value's HMAC and, for devices that do not hash, the value.
  package var values: [String] = []
  /// Skips the requests that this command sent to hash the search text: they contain it, too.
  package var skipsHashRequests = false
  package var addresses: AddressBlock?
  package var since: Timestamp?
  package var until: Timestamp?
  package var isDenied = false

  /// - Parameter namespace: only entries of exactly this one. `root` and `/` mean the root, and the empty text all.
  package init(namespace: String = "") {
    let name = namespace.trimming("/")
    if !namespace.isEmpty { self.namespace = name.isEmpty || name == "root" ? "" : name + "/" }
  }

  package mutating func search(for text: String) {
    words = text.lowercased().split(separator: " ").map { word in
      word.hasPrefix("/") && word != "/" ? String(word.dropFirst()) : String(word)
    }
  }

  func path(of entry: AuditEntry) -> String { namespace == nil ? entry.path : entry.relativePath }

  package func matches(_ entry: AuditEntry) -> Bool {
    if isDenied, !entry.isDenied { return false }
    if !type.isEmpty, entry.type != type { return false }
    if !operations.isEmpty, !operations.contains(entry.operation) { return false }
    if !entityID.isEmpty, entry.entityID != entityID { return false }
    if !requestID.isEmpty, entry.requestID != requestID { return false }
    if !approvalID.isEmpty, !entry.approvalIDs.contains(approvalID) { return false }
    if let namespace, entry.namespace != namespace { return false }
    if !includesPath(path(of: entry)) { return false }
    if !words.isEmpty {
      let texts: [String] =
        [entry.path, entry.operation, entry.displayName, entry.person, entry.remoteAddress, entry.requestID]
        + entry.approvalIDs + [entry.shownPath] + entry.changedNames
      // Any name can be among those that a large change does not list.
      let omitsNames = entry.changes?["omitted"] != nil
      for word in words where !texts.contains(where: { $0.lowercased().contains(word) }) {
        if !omitsNames || word.contains("/") { return false }
      }
    }
    if !subjects.isEmpty, !subjects.contains(where: { $0.hasSent(entry) }) {
      guard namespace != nil || entry.namespace.isEmpty,
        AuditSubject.all(in: entry).contains(where: { subjects.contains($0) })
      else { return false }
    }
    if skipsHashRequests, entry.path.hasPrefix("sys/audit-hash/") { return false }
    if let addresses, !addresses.contains(entry.remoteAddress) { return false }
    if since != nil || until != nil {
      guard let time = entry.time else { return false }
      if let since, time < since { return false }
      if let until, time >= until { return false }
    }
    if !accessors.isEmpty, !entry.accessors.contains(where: { accessors.contains($0) }) { return false }
    return values.isEmpty || values.contains { entry.contains($0) }
  }
}
