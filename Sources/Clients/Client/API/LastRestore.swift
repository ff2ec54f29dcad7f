internal import JSONText
internal import Primitives

extension APIClient {
  /// Differs after each restore of a snapshot. Nil if there has been none, or if the server does not say.
  package func lastRestoreID() -> String? { (try? dataState())?["restore_id"]?.stringValue }

  /// Whether the server is paused, or does not know that yet. Nothing may change other systems unasked for it then.
  package func withholdsWork() throws(APIError) -> Bool {
    do throws(APIError) { return try dataState()?["withholds_work"] == true } catch {
      // A server without this route never pauses.
      if error.isFromServer, [403, 404].contains(error.status) { return false }
      throw error
    }
  }

  private func dataState() throws(APIError) -> JSONObject? {
    var request = APIRequest("GET", "sys/data-state")
    request.isPreflight = true
    return try secret(request)?.data
  }
}
