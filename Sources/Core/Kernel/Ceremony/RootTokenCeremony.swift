internal import EngineAPI
internal import Primitives
package import SecretMemory

/// The progress of generating a root token.
package struct RootGenerationStatus: Sendable {
  package var nonce = ""
  package var isStarted = false
  package var progress = 0
  package var required = 0
  /// Empty if a one-time password protects the token.
  package var pgpFingerprint = ""
  /// Set only in the response that starts the operation.
  package var oneTimePassword = ""
  /// Set when the operation is complete.
  package var encodedToken: String?
}

/// Issues a root token when enough holders of shares approve.
package struct RootTokenCeremony: NodePart {
  let context: NodeContext
  let sealStore: SealStore
  let ceremonies: Locked<Ceremonies>

  package func status(_ state: ActiveState) throws -> RootGenerationStatus {
    let required = try KeyAuthority(sealStore, state: state).shares.threshold
    return ceremonies.withLock { Self.status($0.rootGeneration, required: required) }
  }

  private static func status(_ generation: RootGeneration?, required: Int) -> RootGenerationStatus {
    var status = RootGenerationStatus()
    status.required = required
    if let generation {
      status.nonce = generation.nonce
      status.isStarted = true
      status.progress = generation.progress
      status.pgpFingerprint = generation.pgpFingerprint
    }
    return status
  }

  /// - Parameters:
  ///   - password: nil to generate one, which the status then contains.
  ///   - pgpKey: encrypts the token instead of a password.
  package func begin(
    _ state: ActiveState, password: String?, pgpKey: String? = nil
  ) throws -> RootGenerationStatus {
    let required = try KeyAuthority(sealStore, state: state).shares.threshold
    let key = try pgpKey.map { text throws(EngineError) in
      try PGPRecipients.key(text, context: "error parsing PGP key: ")
    }
    let random = composition.random
    return try ceremonies.withLock { ceremonies throws(EngineError) in
      let made = random.base62(RootGeneration.passwordLength)
      let generation = try RootGeneration(
        nonce: random.uuid(), protection: key.map { .pgpKey($0) } ?? .oneTimePassword(password ?? made),
        threshold: required)
      if ceremonies.rootGeneration != nil { throw .invalid("root generation already in progress") }
      ceremonies.rootGeneration = generation
      log.info("started to generate a root token", [("nonce", generation.nonce)])
      var status = Self.status(generation, required: required)
      if password == nil && key == nil { status.oneTimePassword = made }
      return status
    }
  }

  package func cancel() { ceremonies.withLock { $0.rootGeneration = nil } }

  /// Adds one share. When enough shares are there and they are correct, issues the token.
  package func submit(
    _ state: ActiveState, share: SecretBytes, nonce: String
  ) throws -> RootGenerationStatus {
    let (generation, complete) = try ceremonies.withLock { ceremonies throws(EngineError) in
      guard var generation = ceremonies.rootGeneration else {
        try ShareCollection.check(share)
        throw EngineError.invalid("no root generation in progress")
      }
      let complete = try generation.add(share, nonce: nonce)
      ceremonies.rootGeneration = generation
      return (generation, complete)
    }
    var status = Self.status(generation, required: generation.required)
    guard let complete else { return status }
    let authority = try KeyAuthority(sealStore, state: state)
    guard try authority.approves(complete) else {
      log.warn("cannot generate a root token: the entered shares are wrong")
      throw EngineError.invalid("root generation aborted: unable to authenticate: \(authority.refusal)")
    }
    // Remove the operation first, so that two simultaneous last shares do not issue two tokens.
    try ceremonies.withLock { ceremonies throws(EngineError) in
      guard ceremonies.rootGeneration?.nonce == generation.nonce else {
        throw .invalid("no root generation in progress")
      }
      ceremonies.rootGeneration = nil
    }
    let token = try state.tokens.issueRoot(id: nil, now: composition.clock.now())
    let encoded = try generation.encode(token)
    log.info("issued a root token", [("nonce", generation.nonce)])
    status.progress = generation.required
    status.encodedToken = encoded
    return status
  }
}
