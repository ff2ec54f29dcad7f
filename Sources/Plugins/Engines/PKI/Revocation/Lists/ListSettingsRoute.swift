internal import EngineAPI
internal import Primitives

private enum Fields {
  static let expiry = Field.durationText("expiry", "How long a revocation list is valid, 72h by default.")
  static let disable = Field.bool("disable", "Publish empty lists.")
  static let rebuild = Field.bool(
    "auto_rebuild", "Make a new list only before the old one expires, and not after each revocation.")
  static let grace = Field.durationText(
    "auto_rebuild_grace_period", "How long before its end a list is replaced, 12h by default.")
  static let delta = Field.bool("enable_delta", "Publish lists of the changes between two complete lists.")
  static let interval = Field.durationText(
    "delta_rebuild_interval", "How often a list of changes is replaced, 15m by default.")
  static let maxEntries = Field.int(
    "max_crl_entries", "A list with more entries causes a warning in the log. -1 for no warning.")
  static let ocspDisable = Field.bool("ocsp_disable", "Answer no OCSP requests.")
  static let ocspExpiry = Field.durationText(
    "ocsp_expiry", "How long clients may use an OCSP response, 12h by default. 0 if they must always ask again.")
  static let queue = Field.bool("cross_cluster_revocation", "Not supported.")
  static let unified = Field.bool("unified_crl", "Not supported.")
  static let unifiedPaths = Field.bool("unified_crl_on_existing_paths", "Not supported.")
}

extension PKIMount {
  static let listSettingsRoutes: [Route<PKIMount>] = [
    Route(
      "config/crl",
      fields: [
        Fields.expiry.description, Fields.disable.description, Fields.rebuild.description, Fields.grace.description,
        Fields.delta.description, Fields.interval.description, Fields.maxEntries.description,
        Fields.ocspDisable.description, Fields.ocspExpiry.description, Fields.queue.description,
        Fields.unified.description, Fields.unifiedPaths.description,
      ],
      summary: "Settings of revocation lists and OCSP",
      [
        .read: { engine, _ in .data(try engine.listSettings().members) },
        .update: { engine, call in
          let settings = try engine.changeListSettings { try $0.change(call) }
          return .data(settings.members)
        },
      ])
  ]
}

extension ListSettings {
  fileprivate mutating func change(_ call: Call) throws {
    func span(_ field: Field<String>, _ old: Span) throws -> Span {
      guard let text = try call[field] else { return old }
      guard let span = Span(text) else {
        throw EngineError.invalid("given \(field.name) could not be decoded: \(Coercion.durationReason(text))")
      }
      return span
    }
    expiry = try span(Fields.expiry, expiry)
    if expiry.text.isEmpty { expiry = ListSettings().expiry }
    gracePeriod = try span(Fields.grace, gracePeriod)
    deltaInterval = try span(Fields.interval, deltaInterval)
    ocspExpiry = try span(Fields.ocspExpiry, ocspExpiry)
    isDisabled = try call[Fields.disable] ?? isDisabled
    isRebuiltBeforeExpiry = try call[Fields.rebuild] ?? isRebuiltBeforeExpiry
    hasDeltas = try call[Fields.delta] ?? hasDeltas
    isOCSPDisabled = try call[Fields.ocspDisable] ?? isOCSPDisabled
    // Zero means that the field is not set.
    if let entries = try call[Fields.maxEntries], entries != 0 { maxEntries = entries }
    try check()
    if try call[Fields.queue] == true {
      throw EngineError.invalid("cross_cluster_revocation is not supported")
    }
    if try call[Fields.unified] == true { throw EngineError.invalid("unified_crl is not supported") }
    if try call[Fields.unifiedPaths] == true {
      throw EngineError.invalid("unified_crl_on_existing_paths cannot be enabled if unified_crl is disabled")
    }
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
