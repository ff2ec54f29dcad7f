internal import EngineAPI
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

  var operations: Set<Operation> = []
  /// After the end of a certificate.
  var safetyBuffer: TimeSpan = .hours(72)
  /// After the end of an issuer.
  var issuerBuffer: TimeSpan = .hours(8760)
  /// After the last use of an ACME account.
  var accountBuffer: TimeSpan = .hours(720)
  var queueBuffer: TimeSpan = .hours(48)
  /// The pause after each batch of certificates, in the notation of the request.
  var pause = "0s"

  var pauseSpan: TimeSpan { TimeSpan(api: pause) ?? .zero }

  static let hint =
    "Enable at least one tidy operation to be run ("
    + Operation.allCases.map(\.rawValue).joined(separator: " / ") + ")."
}

extension TidyOptions: Record {
  static let schema: RecordSchema<TidyOptions> = schema(
    bufferError: { name, _ in "\(name) must be greater than zero" }, pauseError: "Error parsing pause_duration")

  /// - Parameters:
  ///   - bufferError: the message for a length of time below one second.
  ///   - pauseError: the beginning of the message for an invalid pause.
  static func schema(
    bufferError: @escaping (_ name: String, _ seconds: Int64) -> String, pauseError: String
  ) -> RecordSchema<TidyOptions> {
    RecordSchema("the options for tidying", durations: .seconds) { options in
      func buffer(_ path: WritableKeyPath<TidyOptions, TimeSpan>, _ name: String, _ help: String) {
        options.field(path, .signedDuration(name, help)).adjusted { span in
          guard span >= .seconds(1) else { throw EngineError.invalid(bufferError(name, span.seconds)) }
          return span
        }
      }

      for operation in Operation.allCases { options.field(\.[runs: operation], operation.rawValue, help(operation)) }
      options.rule(reading: [oldRevocationField.description]) { options, call in
        if try call[oldRevocationField] == true { options.operations.insert(.revokedCertificates) }
      }
      buffer(\.safetyBuffer, "safety_buffer", "How long expired certificates are kept, 72h by default.")
      buffer(\.issuerBuffer, "issuer_safety_buffer", "How long expired issuers are kept, 8760h by default.")
      buffer(\.accountBuffer, "acme_account_safety_buffer", "How long unused ACME accounts are kept, 720h by default.")
      buffer(\.queueBuffer, "revocation_queue_safety_buffer", "Accepted, and does nothing.")
      options.field(\.pause, pauseField).adjusted { text in
        if text.isEmpty { return TidyOptions().pause }
        guard let span = TimeSpan(api: text), span >= .zero else {
          throw EngineError.invalid("\(pauseError): \(Coercion.durationReason(text))")
        }
        return text
      }
    }
  }

  private subscript(runs operation: Operation) -> Bool {
    get { operations.contains(operation) }
    set { if newValue { operations.insert(operation) } else { operations.remove(operation) } }
  }

  private static let oldRevocationField = Field.bool(
    "tidy_revocation_list", "The same as tidy_revoked_certs.", deprecated: true
  ).olderName(of: "tidy_revoked_certs")
  private static let pauseField = Field.durationText(
    "pause_duration", "A pause after each 100 certificates, so that other requests get more of the processor.")

  private static func help(_ operation: Operation) -> String {
    switch operation {
    case .certificates: "Remove expired certificates."
    case .revokedCertificates: "Remove expired certificates from revocation lists."
    case .expiredIssuers: "Remove expired issuers, except the default one. Their keys stay."
    case .acme: "Remove old orders and accounts of ACME."
    default: "Accepted, and does nothing."
    }
  }
}
