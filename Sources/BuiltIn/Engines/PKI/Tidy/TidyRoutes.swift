internal import EngineAPI
internal import JSONText
internal import Primitives

extension PKIMount {
  static let tidyRoutes: [Route<PKIMount>] = [
    Route(
      "tidy", traits: .deletesByAge, fields: TidyOptions.fields, summary: "Remove expired certificates and revocations",
      help: "Without one of the operations, nothing is removed. tidy-status shows the progress.",
      [.update: { engine, call in try engine.tidy(call) }]),
    Route("tidy-status", summary: "The current or last tidy run", [.read: { engine, _ in try engine.tidyStatus() }]),
    Route("tidy-cancel", summary: "End the current tidy run", [.update: { engine, _ in try engine.cancelTidy() }]),
    Route(
      "config/auto-tidy", fields: AutomaticTidy.fields, summary: "The schedule for tidying",
      [
        .read: { engine, _ in .data(try engine.automaticTidy().responseFields) },
        .update: { engine, call in
          let fields = try engine.storedAutomaticTidy.change { settings, _ in
            try settings.update(from: call)
            return settings.responseFields
          }
          engine.context.requestWork(call.now)
          return .data(fields)
        },
      ]),
  ]

  private func tidy(_ call: Call) throws -> Reply {
    let options = try TidyOptions(from: call)
    if options.operations.isEmpty {
      return .warning("Manual tidy requested but no tidy operations were set. \(TidyOptions.hint)", status: 202)
    }
    // Scripts wait for this text.
    let isStarted = try startTidy(options, now: call.now)
    return .warning(
      isStarted
        ? "Tidy operation successfully started. Any information from the operation will be printed to Vault's server logs."
        : "Tidy operation already in progress.", status: 202)
  }

  private func tidyStatus() throws -> Reply {
    var members = tidy.withLock { $0.members }
    members["internal_backend_uuid"] = .string(context.uuid)
    members["last_auto_tidy_finished"] = .string(tidyTimer.withLock { $0.lastEnd }.rfc3339)
    let counts = try automaticTidy().countsCertificates
    for (name, folder) in [
      ("current_cert_store_count", Self.certificatesFolder), ("current_revoked_cert_count", Self.revokedFolder),
    ] {
      members[name] = counts ? .int(try storage.list(folder).count) : JSONValue.null
    }
    return .data(members)
  }

  private func cancelTidy() throws -> Reply {
    guard tidy.update({ $0.cancel() }) else {
      return .warning("Tidy operation cannot be cancelled as none is currently running.")
    }
    return try tidyStatus()
  }
}
