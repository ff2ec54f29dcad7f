internal import Primitives

/// One entry for one device.
struct DeviceEntry {
  let kind: StaticString
  let time: Timestamp
  let error: String
  let part: AuditReceipt.Part
  var response: AuditResponse?
  /// The request was a list operation.
  var isList = false

  /// The approximate size as JSON.
  var estimatedBytes: Int {
    128 &+ part.auth.count &+ part.request.count &+ (response.map { 640 &+ ($0.data?.bytes.count ?? 0) } ?? 0)
  }
}
