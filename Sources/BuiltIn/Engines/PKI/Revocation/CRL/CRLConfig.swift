internal import EngineAPI
internal import JSONText
internal import Primitives

/// How CRLs and OCSP responses are made (`config/crl`).
struct CRLConfig: Sendable, Equatable {
  /// A length of time, and the text of the request, which the API returns.
  struct Span: Sendable, Equatable {
    let text: String
    let value: TimeSpan

    /// Nil if the text is not a length of time. An empty one is zero.
    init?(_ text: String) {
      guard let value = text.isEmpty ? .zero : TimeSpan(api: text) else { return nil }
      self.text = text
      self.value = value
    }

    static func hours(_ hours: Int64) -> Span { Span("\(hours)h", .hours(hours)) }
    static func minutes(_ minutes: Int64) -> Span { Span("\(minutes)m", .minutes(minutes)) }

    private init(_ text: String, _ value: TimeSpan) {
      self.text = text
      self.value = value
    }
  }

  var expiry = Span.hours(72)
  var isDisabled = false
  /// Whether CRLs are only made anew before they expire, and not after each revocation.
  var isRebuiltBeforeExpiry = false
  var gracePeriod = Span.hours(12)
  /// Whether delta CRLs are of use. They are always there.
  var hasDeltas = false
  var deltaInterval = Span.minutes(15)
  /// A CRL with more entries causes a warning. It stays complete.
  var maxEntries: Int64 = 100_000
  var isOCSPDisabled = false
  var ocspExpiry = Span.hours(12)
}

extension CRLConfig.Span: RequestValue {
  static func decoded(_ json: JSONValue, _ units: StoredUnits) -> Self? { json.stringValue.flatMap { Self($0) } }
  var shown: JSONValue { .string(text) }
  static func field(_ name: String, _ help: String) -> Field<String> { .durationText(name, help) }

  static func parsed(_ text: String, of name: String) throws -> Self {
    if let span = Self(text) { return span }
    throw EngineError.invalid("given \(name) could not be decoded: \(Coercion.durationReason(text))")
  }
}

extension CRLConfig: Record {
  static let schema: RecordSchema<CRLConfig> = RecordSchema("the settings of revocation lists") { config in
    func unsupported(_ name: String, _ reason: String = "is not supported") {
      let field: Field<Bool> = .bool(name, "Not supported.")
      config.rule(reading: [field.description]) { _, call in
        if try call[field] == true { throw EngineError.invalid("\(name) \(reason)") }
      }
      config.show(name) { _ in false }
    }

    config.field(\.expiry, "expiry", "How long a revocation list is valid, 72h by default.")
      .adjusted { $0.text.isEmpty ? CRLConfig().expiry : $0 }
    config.field(\.isDisabled, "disable", "Publish empty lists.")
    config.field(
      \.isRebuiltBeforeExpiry, "auto_rebuild",
      "Make a new list only before the old one expires, and not after each revocation.")
    config.field(
      \.gracePeriod, "auto_rebuild_grace_period", "How long before its end a list is replaced, 12h by default.")
    config.field(\.hasDeltas, "enable_delta", "Publish lists of the changes between two complete lists.")
    config.field(\.deltaInterval, "delta_rebuild_interval", "How often a list of changes is replaced, 15m by default.")
    config.field(
      \.maxEntries, "max_crl_entries", "A list with more entries causes a warning in the log. -1 for no warning."
    ).ignoredIfEmpty()
    config.field(\.isOCSPDisabled, "ocsp_disable", "Answer no OCSP requests.")
    config.field(
      \.ocspExpiry, "ocsp_expiry",
      "How long clients may use an OCSP response, 12h by default. 0 if they must always ask again.")
    config.rule { settings, _ in try settings.check() }
    unsupported("cross_cluster_revocation")
    unsupported("unified_crl")
    unsupported("unified_crl_on_existing_paths", "cannot be enabled if unified_crl is disabled")
  }

  private func check() throws(EngineError) {
    guard expiry.value > .zero else { throw .invalid("expiry must be greater than 0 got: \(expiry.text)") }
    guard ocspExpiry.value >= .zero else {
      throw .invalid("ocsp_expiry must be greater than or equal to 0 got: \(ocspExpiry.value.goDescription)")
    }
    if isRebuiltBeforeExpiry, gracePeriod.value >= expiry.value {
      throw .invalid(
        "CRL auto-rebuilding grace period (\(gracePeriod.text)) must be strictly shorter than CRL expiry "
          + "(\(expiry.text)) value when auto-rebuilding of CRLs is enabled")
    }
    guard hasDeltas else { return }
    guard isRebuiltBeforeExpiry else {
      throw .invalid(
        "Delta CRLs cannot be enabled when auto rebuilding is disabled as the complete CRL is always regenerated!")
    }
    guard deltaInterval.value < expiry.value else {
      throw .invalid(
        "CRL delta rebuild window (\(deltaInterval.text)) must be strictly shorter than CRL expiry (\(expiry.text)) "
          + "value when delta CRLs are enabled")
    }
  }
}

extension PKIMount {
  static let crlConfigRoutes: [Route<PKIMount>] = [
    Route(
      "config/crl", summary: "Settings of revocation lists and OCSP",
      [.read: { engine, _ in .data(try engine.crlConfig().responseFields) }]
    ).storing(one: \.storedCRLConfig, [.update]) { _, settings, _ in .data(settings.responseFields) }
  ]

  private var storedCRLConfig: StoredRecord<CRLConfig> {
    StoredRecord(storage, "config/crl", cache: cachedCRLConfig)
  }

  func crlConfig() throws -> CRLConfig { try storedCRLConfig.get() ?? CRLConfig() }
}
