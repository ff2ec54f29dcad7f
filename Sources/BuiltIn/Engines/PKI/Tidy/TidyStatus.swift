internal import EngineAPI
internal import JSONText
internal import Primitives

/// What the current or last tidy run did (`tidy-status`).
struct TidyStatus: Sendable {
  enum State: String, Sendable {
    case inactive = "Inactive"
    case running = "Running"
    case cancelling = "Cancelling"
    case finished = "Finished"
    case cancelled = "Cancelled"
    case failed = "Error"
  }

  /// Numbers of removed objects. Raw values are members of the API.
  enum Count: String, Sendable, CaseIterable {
    case certificates = "cert_store_deleted_count"
    case revokedCertificates = "revoked_cert_deleted_count"
    case accountsDeleted = "acme_account_deleted_count"
    case accountsRevoked = "acme_account_revoked_count"
    case orders = "acme_orders_deleted_count"
    case accounts = "total_acme_account_count"
    case missingIssuers = "missing_issuer_cert_count"
    case crossClusterRevocations = "cross_revoked_cert_deleted_count"
    case revocationQueue = "revocation_queue_deleted_count"
    case certificateMetadata = "cert_metadata_deleted_count"
    case cmpNonces = "cmpv2_nonce_deleted_count"
  }

  private(set) var state = State.inactive
  private(set) var options: TidyOptions?
  private(set) var started: Timestamp?
  private(set) var finished: Timestamp?
  private var error: String?
  private var message: String?
  private var counts: [Count: Int] = [:]

  var isRunning: Bool { state == .running || state == .cancelling }

  /// False if another run has not ended yet.
  mutating func start(_ options: TidyOptions, now: Timestamp) -> Bool {
    if isRunning { return false }
    self = TidyStatus()
    state = .running
    self.options = options
    started = now
    return true
  }

  /// False if none is running.
  mutating func cancel() -> Bool {
    if isRunning { state = .cancelling }
    return isRunning
  }

  mutating func report(_ message: String) { self.message = message }
  mutating func add(_ number: Int, to count: Count) { counts[count, default: 0] += number }

  mutating func finish(error: String?, now: Timestamp) {
    self.error = error
    message = nil
    state = error != nil ? .failed : state == .cancelling ? .cancelled : .finished
    finished = now
  }

  var members: JSONObject {
    var members: JSONObject = [
      "state": .string(state.rawValue), "error": error.shown, "message": message.shown, "time_started": started.shown,
      "time_finished": finished.shown,
    ]
    for member in TidyOptions().responseFields.members { members[member.name] = JSONValue.null }
    for member in options?.responseFields.members ?? [] { members[member.name] = member.value }
    for count in Count.allCases {
      members[count.rawValue] = options == nil ? JSONValue.null : .int(counts[count] ?? 0)
    }
    return members
  }
}
