internal import EngineAPI
internal import Primitives
internal import StorageAPI
internal import X509

extension PKIMount {
  private static let pageSize = 100

  /// Starts to tidy on a thread of its own.
  /// - Returns: false if another run has not ended yet.
  func startTidy(_ options: TidyOptions, now: Timestamp) throws(EngineError) -> Bool {
    guard tidy.update({ $0.start(options, now: now) }) else { return false }
    let thread = BackgroundThread { [self] in
      var problem: String?
      do { try runTidy(options) } catch {
        problem = String(describing: error)
        context.log("tidying the PKI engine has failed", ["error": String(describing: error)])
      }
      tidy.update { [problem] in $0.finish(error: problem, now: context.clock.now()) }
      // The schedule counts from the end of a run.
      context.requestWork(context.clock.now())
    }
    guard let thread else {
      tidy.update { $0.finish(error: "the system has no thread for it", now: now) }
      throw .busy("the system has no thread to tidy")
    }
    thread.detach()
    return true
  }

  private func runTidy(_ options: TidyOptions) throws {
    let now = context.clock.now()
    let expired = now - options.safetyBuffer
    if options.operations.contains(.certificates) {
      try tidyPages(options, Self.certificatesFolder, .certificates) { bytes in
        // What cannot be read is kept for people to look at.
        (try? Certificate(der: bytes)).map { $0.notAfter < expired } ?? false
      }
    }
    if options.operations.contains(.revokedCertificates) {
      try tidyPages(options, Self.revokedFolder, .revokedCertificates) { bytes in
        (try? Revocation(encoded: bytes)).map { $0.certificateEnds < expired } ?? false
      }
      try tidyCRLs(expired)
    }
    if options.operations.contains(.acme) {
      try tidyACME(
        expired: expired, unused: now - options.accountBuffer, now: now, mustStop: { tidyMustStop })
    }
    if options.operations.contains(.expiredIssuers) { try tidyIssuers(now - options.issuerBuffer) }
  }

  /// Removes records of a folder, some at a time, so that other callers are not kept waiting.
  private func tidyPages(
    _ options: TidyOptions, _ folder: String, _ count: TidyStatus.Count, _ isExpired: ([UInt8]) -> Bool
  ) throws {
    tidy.update { $0.report("Tidying \(folder.dropLast())") }
    var last: String?
    while !tidyMustStop {
      let names = try storage.list(folder, after: last, limit: Self.pageSize)
      guard let end = names.last else { return }
      last = end
      var batch = WriteBatch()
      for name in names {
        if let stored = try storage.get(folder + name), isExpired(stored.bytes) { batch.delete(folder + name) }
      }
      if !batch.isEmpty { _ = try storage.commit(batch) }
      tidy.update { [batch] in $0.add(batch.writes.count, to: count) }
      if options.pauseSpan > .zero {
        let _: Void? = tidy.wait(atMost: options.pauseSpan) { $0.state == .cancelling ? () : nil }
      }
    }
  }

  private var tidyMustStop: Bool { tidy.withLock { $0.state == .cancelling } }

  private func tidyCRLs(_ expired: Timestamp) throws {
    for authority in try storage.list(AuthorityFolder.crls) where !tidyMustStop {
      let folder = AuthorityFolder.crls + authority
      // Nobody builds the CRL meanwhile.
      let removed = try crlCache.slot(folder).withLock { _ in
        try RevocationIndex(storage: storage.view(folder)).removeExpired(before: expired)
      }
      if removed > 0 { crlCache.rotate() }
    }
  }

  private func tidyIssuers(_ expired: Timestamp) throws {
    try changeAuthorities { authorities, _ in
      let usual = authorities.defaultIssuer
      authorities.issuers.removeAll { $0.id != usual && $0.certificate.notAfter < expired }
    }
  }
}
