internal import CLDAP
internal import Primitives

/// Collects the entries that a search finds. A directory cannot make it use unlimited memory.
struct SearchResults {
  private static let maxBytes = 64 << 20

  private let search: DirectorySearch
  private(set) var entries: [DirectoryEntry] = []
  private var bytes = 0

  init(of search: DirectorySearch) { self.search = search }

  /// Sends a request for the next page and collects its entries. Returns libldap's result code.
  mutating func receivePage(_ handle: OpaquePointer, _ request: inout coffer_ldap_query) -> Int32 {
    var identifier: Int32 = 0
    let code = coffer_ldap_search(handle, &request, &identifier)
    if code != LDAP_SUCCESS { return code }
    while true {
      var message: OpaquePointer?
      let type = Int(coffer_ldap_next(handle, identifier, &message))
      guard type != Int(coffer_ldap_is_failure), let message else { return LDAP_SERVER_DOWN }
      defer { coffer_ldap_free_message(message) }
      switch type {
      case Int(coffer_ldap_is_result): return coffer_ldap_finish(handle, message, &request)
      case Int(coffer_ldap_is_entry):
        guard let entry = entry(handle, message) else { return LDAP_DECODING_ERROR }
        entries.append(entry)
        bytes += entry.name.utf8.count + entry.values.reduce(0) { $0 + $1.count }
        if entries.count > search.maxEntries || bytes > Self.maxBytes { return LDAP_SIZELIMIT_EXCEEDED }
      default: break  // references to other servers
      }
    }
  }

  private func entry(_ handle: OpaquePointer, _ message: OpaquePointer) -> DirectoryEntry? {
    guard let text = coffer_ldap_name(handle, message) else { return nil }
    defer { coffer_ldap_free_text(text) }
    guard let name = String(validatingCString: text) else { return nil }
    var entry = DirectoryEntry(name: name, values: [])
    guard let values = coffer_ldap_values(handle, message, search.attribute) else { return entry }
    defer { coffer_ldap_free_values(values) }
    var next = values
    while let value = next.pointee {
      entry.values.append(
        Array(UnsafeRawBufferPointer(start: value.pointee.bv_val, count: Int(clamping: value.pointee.bv_len))))
      next += 1
    }
    return entry
  }
}
