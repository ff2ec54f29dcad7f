internal import JSONText
internal import Primitives

extension APIClient {
  /// Differs after each restore of a snapshot. Nil if there has been none, or if the server does not say.
  package func lastRestoreID() -> String? {
    var request = APIRequest("GET", "sys/data-state")
    request.isPreflight = true
    return (try? secret(request))?.data?["restore_id"]?.stringValue
  }
}
