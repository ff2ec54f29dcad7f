internal import Primitives

/// The record of a request. The caller passes it on with the response.
package final class AuditReceipt {
  /// The parts of a request that both entries of a device contain.
  final class Part: Sendable {
    let device: AuditDeviceHandle
    /// The caller and the request as JSON objects. `auth` is empty without a caller.
    let auth: [UInt8]
    let request: [UInt8]
    /// Values of the request that the device has hashed.
    let hashedTexts: [HashedText]
    let isUnauthenticated: Bool

    init(device: AuditDeviceHandle, auth: [UInt8], request: [UInt8], hashedTexts: [HashedText], isUnauthenticated: Bool)
    {
      self.isUnauthenticated = isUnauthenticated
      self.device = device
      self.auth = auth
      self.request = request
      self.hashedTexts = hashedTexts
    }

    /// A copy with another caller.
    func by(_ caller: AuditCaller) -> Part {
      let serialized = caller.serialized(for: device)
      // The response to a login repeats the token and the accessor of its caller.
      let auth = caller.auth()
      return Part(
        device: device, auth: serialized.json, request: request,
        hashedTexts: hashedTexts + serialized.hashedTexts(token: auth.clientToken, accessor: auth.accessor),
        isUnauthenticated: isUnauthenticated)
    }

    /// - Parameter error: why the server refuses the request. Empty if it does not.
    func requestEntry(at time: Timestamp, error: String) -> DeviceEntry {
      DeviceEntry(kind: "request", time: time, error: error, part: self)
    }
  }

  /// The rest of the request's entry, if it is written together with the response.
  struct Pending: Sendable {
    let time: Timestamp
    let error: String
  }

  let request: AuditRequest
  let caller: AuditCaller?
  let parts: [Part]
  let pending: Pending?
  /// How long the request has waited for devices already.
  let spent: TimeSpan

  init(
    request: AuditRequest, caller: AuditCaller?, parts: [Part], pending: Pending? = nil, spent: TimeSpan = .zero
  ) {
    self.request = request
    self.caller = caller
    self.parts = parts
    self.pending = pending
    self.spent = spent
  }
}
