internal import ACME
internal import EngineAPI
internal import JSONText
internal import Primitives

extension PKIMount {
  /// The protocol of RFC 8555, below each directory. Requests are signed, so they need no token.
  static let acmeRoutes: [Route<PKIMount>] = ACMEDirectory.patterns.flatMap { directory -> [Route<PKIMount>] in
    [
      Route(
        pattern(directory, "directory"), traits: .unauthenticated, summary: "The addresses for ACME clients",
        help: "ACME clients get this URL, and find everything else by themselves.",
        [.read: { engine, call in try engine.respondToACME(call) { try engine.directoryReply($0) } }]),
      Route(
        pattern(directory, "new-nonce"), traits: .unauthenticated, summary: "A nonce for the next ACME request",
        [
          .read: { engine, call in try engine.respondToACME(call) { _ in Reply(.none, status: 204) } },
          .header: { engine, call in try engine.respondToACME(call) { _ in Reply(.none, status: 200) } },
        ]),
      signed(directory, "new-account", "Create or find an ACME account", by: .key) { try $0.newAccount($1) },
      signed(directory, "account/{id}", "An ACME account") { try $0.account($1) },
      signed(directory, "account/{id}/orders", "The orders of an ACME account") { try $0.orders($1) },
      signed(directory, "orders", "The orders of an ACME account") { try $0.orders($1) },
      signed(directory, "new-order", "Order a certificate") { try $0.newOrder($1) },
      signed(directory, "order/{id}", "An order for a certificate") { try $0.order($1) },
      signed(directory, "order/{id}/finalize", "Send the certificate request of an order") { try $0.finalize($1) },
      signed(directory, "order/{id}/cert", "The certificate of an order") { try $0.certificate($1) },
      signed(directory, "authorization/{id}", "The proofs that an order needs") { try $0.authorization($1) },
      signed(directory, "challenge/{id}/{type}", "Say that a proof is ready") { try $0.challenge($1) },
      signed(directory, "revoke-cert", "Revoke a certificate", by: .any) { try $0.revokeCertificate($1) },
      Route(
        pattern(directory, "key-change"), traits: [.unauthenticated, .rawBody],
        summary: "Not supported: create a new account instead",
        [.update: { _, _ in throw EngineError.notFound("unsupported path") }]),
    ]
  }

  static func pattern(_ directory: String, _ path: String) -> RoutePattern {
    RoutePattern(stringLiteral: directory + path)
  }

  private static func signed(
    _ directory: String, _ path: String, _ summary: String, by signer: ACMESigner = .account,
    _ body: @escaping @Sendable (PKIMount, ACMEExchange) throws -> ACMEResponse
  ) -> Route<PKIMount> {
    Route(
      pattern(directory, path), traits: [.unauthenticated, .rawBody, .keepsConfiguration], summary: summary,
      help: "The body is a JSON Web Signature, as RFC 8555 defines it.",
      [.update: { engine, call in try engine.respondToACME(call, signedBy: signer) { try body(engine, $0) } }])
  }

  private func directoryReply(_ directory: ACMEDirectory) throws -> Reply {
    let isBindingRequired = try acmeSettings().bindingPolicy != .notRequired
    return Reply(
      .plain(
        JSONText(
          [
            "newNonce": .string(directory.url + "new-nonce"), "newAccount": .string(directory.url + "new-account"),
            "newOrder": .string(directory.url + "new-order"), "revokeCert": .string(directory.url + "revoke-cert"),
            // Keys cannot be changed. Some clients require the address all the same.
            "keyChange": .string(directory.url + "key-change"),
            "meta": ["externalAccountRequired": .bool(isBindingRequired)],
          ] as JSONObject)))
  }
}
