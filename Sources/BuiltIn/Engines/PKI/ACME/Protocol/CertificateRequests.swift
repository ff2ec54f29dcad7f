internal import ACME
internal import Cryptography
internal import DNSClient
internal import EngineAPI
internal import JSONText
internal import Primitives
internal import StorageAPI
internal import X509

/// Requests for certificates, and to revoke them (RFC 8555, sections 7.4 and 7.6).
extension PKIMount {
  func finalize(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let account = try exchange.requireAccount()
    var order = try acmeOrder(exchange.call.capture("id"), of: account)
    let authorizations = try authorizations(of: order, account)
    try order.requireReady(authorizations, at: exchange.now)
    guard let der = Self.bytes(try exchange.requirePayload()["csr"]),
      let request = try? CertificateSigningRequest(der: der), request.hasValidSignature
    else { throw ACMEProblem(.badCSR, "csr must be a certificate request in base64url, with a valid signature") }
    // Keys of accounts are for nothing else (RFC 8555, section 11.1).
    guard try request.publicKey != account.key.key.subjectPublicKeyInfo() else {
      throw ACMEProblem(.badCSR, "the certificate needs another key than the account")
    }
    try RequestedNames.check(request, order.identifiers)

    let issued: IssuedCertificate
    do {
      issued = try issue(
        request, names: AlternativeNames(order.identifiers), role: exchange.directory.role,
        issuer: exchange.directory.issuer, maxTTL: try acmeSettings().maxTTL, now: exchange.now)
    } catch let error as EngineError where error.status < 500 {
      throw ACMEProblem(.badCSR, error.description)
    }
    let serial = issued.serialNumber.hyphenHex
    order.finish(certificate: serial, expires: issued.notAfter.timestamp)
    let chain = ([issued.pem] + issued.chain.map(\.pem)).joined()
    try storage.transaction { [order] transaction in
      let key = ACMEKeys.orders(account.id) + order.id
      // Another request may have been faster.
      let stored = try transaction.get(key).map { try Self.decode($0) { Order(record: $0) } }
      guard let stored, stored.certificate == nil else {
        throw ACMEProblem(.orderNotReady, "the order was finalized by another request")
      }
      transaction.put(key, JSONText(order.record).bytes)
      transaction.put(
        ACMEKeys.certificate(serial),
        JSONText(["account": .string(account.id), "chain": .string(chain)] as JSONObject).bytes)
    }
    return respond(order, authorizations, exchange)
  }

  func certificate(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let order = try acmeOrder(exchange.call.capture("id"), of: try exchange.requireAccount())
    guard let serial = order.certificate,
      let chain = try acmeRecord(ACMEKeys.certificate(serial), { $0["chain"]?.stringValue })
    else { throw ACMEProblem(.orderNotReady, "the order has no certificate yet") }
    return ACMEResponse(text: ("application/pem-certificate-chain", chain))
  }

  func revokeCertificate(_ exchange: ACMEExchange) throws -> ACMEResponse {
    let payload = try exchange.requirePayload()
    guard let der = Self.bytes(payload["certificate"]), let certificate = try? Certificate(der: der) else {
      throw ACMEProblem(.malformed, "certificate must be a certificate in base64url")
    }
    // The engine's CRLs have no reason codes.
    if let reason = payload["reason"], reason != 0 {
      throw ACMEProblem(.badRevocationReason, "only the reason 0 (unspecified) is supported")
    }
    let (_, issuer, isStored) = try presented(certificate)
    guard try mayRevoke(certificate, exchange) else {
      throw ACMEProblem(.unauthorized, "only the account that ordered the certificate, or its key, can revoke it")
    }
    guard try revocation(of: certificate.serialNumber) == nil else {
      throw ACMEProblem(.alreadyRevoked, "the certificate is already revoked")
    }
    let reply = try revoke(certificate, issuer: issuer, storesCertificate: !isStored, for: exchange.call)
    guard case .data(let data) = reply.content, let members = try data.parsed().objectValue else {
      throw ACMEProblem(.malformed, reply.warnings.first ?? "the certificate cannot be revoked")
    }
    return ACMEResponse(body: members)
  }

  private func mayRevoke(_ certificate: Certificate, _ exchange: ACMEExchange) throws -> Bool {
    guard let account = exchange.account else {
      return try exchange.key.key.subjectPublicKeyInfo() == certificate.publicKey
    }
    let key = ACMEKeys.certificate(certificate.serialNumber.hyphenHex)
    return try acmeRecord(key) { $0["account"]?.stringValue } == account.id
  }

  private static func bytes(_ value: JSONValue?) -> [UInt8]? {
    value?.stringValue.flatMap { try? Base64.decode($0, alphabet: .url, padded: false) }
  }
}

extension AlternativeNames {
  init(_ identifiers: [ACMEIdentifier]) {
    self.init()
    dnsNames = identifiers.filter { $0.kind == .dns }.map(\.name)
    ipAddresses = identifiers.filter { $0.kind == .ip }.compactMap { IPAddress.unmappedBytes($0.value) }
  }
}

/// The names of a certificate request must be those that were validated for the client, and no others.
enum RequestedNames {
  static func check(_ request: CertificateSigningRequest, _ identifiers: [ACMEIdentifier]) throws(ACMEProblem) {
    let names = request.alternativeNames
    var expected = AlternativeNames()
    expected.dnsNames = names.dnsNames
    expected.ipAddresses = names.ipAddresses
    guard names == expected else {
      throw ACMEProblem(.badCSR, "the request contains names that are neither DNS names nor IP addresses")
    }
    var requested = StringSet(names.dnsNames.map { "dns " + $0.lowercased() })
    for address in names.ipAddresses { requested.insert("ip " + Self.text(address)) }
    // Old clients name the host only here.
    let commonNames = request.subject.values(of: DistinguishedName.AttributeType.commonName)
    for name in commonNames where !name.isEmpty {
      let isAddress = AddressBlock(name) != nil && !name.contains("/")
      requested.insert(isAddress ? "ip " + (AddressBlock(name)?.description ?? "") : "dns " + name.lowercased())
    }
    guard requested == StringSet(identifiers.map { "\($0.kind.rawValue) \($0.name)" }) else {
      throw ACMEProblem(.badCSR, "the names of the request are not those of the order")
    }
  }

  private static func text(_ address: [UInt8]) -> String {
    SocketAddress(address: address, port: 0).flatMap { AddressBlock($0.host)?.description } ?? ""
  }
}
