internal import HCL
internal import Primitives

/// OpenBao's stanzas `initialize "NAME" { request … }`. It runs them once, on empty storage, and they usually stay in
/// the configuration afterwards. Coffer does not run them.
enum OpenBaoInitialization {
  /// Separates them from Coffer's own stanza of that name, which has no label and no requests.
  static func split(_ documents: [Stanza]) throws(ConfigurationError) -> (own: [Stanza], hasRequests: Bool) {
    var own: [Stanza] = []
    var hasRequests = false
    for document in documents {
      let blocks = (try? document.body.blocks("initialize", labels: 1)) ?? []
      if !blocks.isEmpty, blocks.allSatisfy({ $0.labels.count == 1 && $0.body.contains("request") }) {
        hasRequests = true
      } else {
        own += try document.stanzas("initialize", labels: 0)
      }
    }
    return (own, hasRequests)
  }
}
