internal import JSONText
internal import Primitives

/// The lease of a delivered secret, as the status of a VaultDynamicSecret stores it.
struct DeliveredLease {
  let id: String
  /// Seconds. For secrets without a lease, the time after which to read them again.
  var duration: Int64
  let isRenewable: Bool
  let requestID: String
  /// The time of the last renewal, or of the creation.
  var time: Timestamp

  init(status: JSONObject, refreshAfter: TimeSpan?) {
    let lease = status.object("secretLease")
    id = lease.text("id")
    // The Vault Secrets Operator does not store `refreshAfter`.
    duration = id.isEmpty ? refreshAfter?.seconds ?? 0 : lease["duration"]?.int64Value ?? 0
    isRenewable = lease.flag("renewable")
    requestID = lease.text("requestID")
    time = Timestamp(seconds: status["lastRenewalTime"]?.int64Value ?? 0)
  }

  init(_ response: JSONObject, refreshAfter: TimeSpan?, now: Timestamp) {
    id = response.text("lease_id")
    isRenewable = response.flag("renewable")
    requestID = response.text("request_id")
    let granted = response["lease_duration"]?.int64Value ?? 0
    duration = id.isEmpty ? refreshAfter?.seconds ?? 0 : granted
    time = now
  }

  var status: JSONObject {
    [
      "lastRenewalTime": .int(time.seconds),
      "secretLease": [
        "id": .string(id), "duration": .int(duration), "renewable": .bool(isRenewable),
        "requestID": .string(requestID),
      ],
    ]
  }

  /// When to renew or replace the secret: after this part of its time, and up to a tenth later, so that not all
  /// resources ask at once.
  func renewal(percent: Int64, uid: String) -> Timestamp {
    let spread = Int64(uid.utf8.reduce(UInt64(7)) { $0 &* 31 &+ UInt64($1) } % 10)
    let part = min(90, max(0, percent) + spread)
    return time + TimeSpan(nanoseconds: TimeSpan.seconds(duration).nanoseconds / 100 * part)
  }
}

/// What the response for a static role says about its rotation.
struct StaticRotation {
  /// Seconds until the next rotation.
  private let ttl: Int64
  private let response: JSONObject

  /// Nil for other secrets.
  init?(_ response: JSONObject) {
    guard response["last_vault_rotation"] != nil, let ttl = response["ttl"]?.int64Value else { return nil }
    self.ttl = ttl
    self.response = response
  }

  /// The new password is there just after the rotation. One that is overdue can fail for long.
  var wait: TimeSpan { ttl > 0 ? .milliseconds(min(ttl, 1 << 30) * 1000 + 600) : .seconds(2) }

  var status: JSONValue {
    let time = Timestamp(rfc3339: response.text("last_vault_rotation"))
    return [
      "lastVaultRotation": .int(time?.seconds ?? 0), "rotationPeriod": response["rotation_period"] ?? 0,
      "rotationSchedule": .string(response.text("rotation_schedule")), "ttl": .int(ttl),
    ]
  }
}
