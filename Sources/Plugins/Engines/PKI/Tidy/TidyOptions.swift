internal import EngineAPI
internal import JSONText
internal import Primitives

/// What tidying removes, and how long after its end.
struct TidyOptions: Sendable, Equatable {
  /// Raw values are the fields of the API.
  enum Operation: String, Sendable, CaseIterable {
    case certificates = "tidy_cert_store"
    case revokedCertificates = "tidy_revoked_certs"
    case expiredIssuers = "tidy_expired_issuers"
    case acme = "tidy_acme"
    // Coffer has nothing that these could remove.
    case issuerAssociations = "tidy_revoked_cert_issuer_associations"
    case legacyBundle = "tidy_move_legacy_ca_bundle"
    case crossClusterRevocations = "tidy_cross_cluster_revoked_certs"
    case revocationQueue = "tidy_revocation_queue"
    case certificateMetadata = "tidy_cert_metadata"
    case cmpNonces = "tidy_cmpv2_nonce_store"
  }

  /// After the end of a certificate.
  static let safetyBuffer = Buffer(name: "safety_buffer", usual: .hours(72))
  /// After the end of an issuer.
  static let issuerBuffer = Buffer(name: "issuer_safety_buffer", usual: .hours(8760))
  /// After the last use of an ACME account.
  static let accountBuffer = Buffer(name: "acme_account_safety_buffer", usual: .hours(720))
  static let queueBuffer = Buffer(name: "revocation_queue_safety_buffer", usual: .hours(48))
  static let buffers = [safetyBuffer, issuerBuffer, accountBuffer, queueBuffer]

  struct Buffer: Sendable {
    let name: String
    let usual: TimeSpan
  }

  var operations: Set<Operation> = []
  private var changedBuffers: StringMap<TimeSpan> = [:]
  /// The pause after each batch of certificates, in the notation of the request.
  var pause = "0s"

  init() {}

  subscript(buffer: Buffer) -> TimeSpan {
    get { changedBuffers[buffer.name] ?? buffer.usual }
    set { changedBuffers[buffer.name] = newValue }
  }

  var pauseSpan: TimeSpan { TimeSpan(api: pause) ?? .zero }

  static let hint =
    "Enable at least one tidy operation to be run ("
    + Operation.allCases.map(\.rawValue).joined(separator: " / ") + ")."

  /// The members of the API's responses, which are also those of the stored record.
  var members: JSONObject {
    var members: JSONObject = ["pause_duration": .string(pause)]
    for operation in Operation.allCases { members[operation.rawValue] = .bool(operations.contains(operation)) }
    for buffer in Self.buffers { members[buffer.name] = .int(self[buffer].seconds) }
    return members
  }

  init(record: JSONValue) {
    operations = Set(Operation.allCases.filter { record[$0.rawValue]?.boolValue == true })
    for buffer in Self.buffers {
      if let seconds = record[buffer.name]?.int64Value { self[buffer] = .seconds(seconds) }
    }
    pause = record["pause_duration"]?.stringValue ?? pause
  }

  // MARK: Requests

  private static let operationFields = Operation.allCases.map { operation in
    (operation, Field.bool(operation.rawValue, help(operation)))
  }
  private static let oldRevocationField = Field.bool(
    "tidy_revocation_list", "The same as tidy_revoked_certs.", deprecated: true
  ).olderName(of: "tidy_revoked_certs")
  private static let bufferFields = buffers.map { buffer in
    (buffer, Field.signedDuration(buffer.name, "How long expired objects are kept: \(buffer.usual.goDescription)."))
  }
  private static let pauseField = Field.durationText(
    "pause_duration", "A pause after each 100 certificates, so that other requests get more of the processor.")

  static let fields =
    operationFields.map(\.1.description) + bufferFields.map(\.1.description)
    + [oldRevocationField.description, pauseField.description]

  private static func help(_ operation: Operation) -> String {
    switch operation {
    case .certificates: "Remove expired certificates."
    case .revokedCertificates: "Remove expired certificates from revocation lists."
    case .expiredIssuers: "Remove expired issuers, except the default one. Their keys stay."
    case .acme: "Remove old orders and accounts of ACME."
    default: "Accepted, and does nothing."
    }
  }

  /// Applies the fields of a request.
  /// - Parameters:
  ///   - bufferError: the message for a length of time below one second.
  ///   - pauseError: the beginning of the message for an invalid pause.
  mutating func change(
    _ call: Call, bufferError: (_ name: String, _ seconds: Int64) -> String, pauseError: String
  ) throws(EngineError) {
    for (operation, field) in Self.operationFields {
      guard let isOn = try call[field] else { continue }
      if isOn { operations.insert(operation) } else { operations.remove(operation) }
    }
    if try call[Self.oldRevocationField] == true { operations.insert(.revokedCertificates) }
    for (buffer, field) in Self.bufferFields {
      guard let span = try call[field] else { continue }
      guard span >= .seconds(1) else { throw .invalid(bufferError(buffer.name, span.seconds)) }
      self[buffer] = span
    }
    if let text = try call[Self.pauseField].map({ $0.isEmpty ? TidyOptions().pause : $0 }) {
      guard let span = TimeSpan(api: text), span >= .zero else {
        throw .invalid("\(pauseError): \(Coercion.durationReason(text))")
      }
      pause = text
    }
  }
}
