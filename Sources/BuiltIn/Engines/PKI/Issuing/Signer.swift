internal import Cryptography
internal import EngineAPI
internal import Primitives
internal import X509

/// An issuer with everything that signing a certificate needs.
struct Signer: Sendable {
  var issuer: Issuer
  let key: AsymmetricKey
  /// Without templates.
  let addresses: AuthorityAddresses
  /// Begins with the issuer itself.
  let chain: [Certificate]

  /// - Parameters:
  ///   - bits: the length of the hash; 0 for the usual one. It counts only for RSA keys.
  func algorithm(bits: Int64 = 0, usesPSS: Bool = false) throws(EngineError) -> SignatureAlgorithm {
    guard let algorithm = SignatureAlgorithm(for: key.kind, bits: Int(clamping: bits), usesPSS: usesPSS) else {
      throw .invalid("unsupported hash signature algorithm for keyType \(key.kind.typeName): \(bits)")
    }
    return algorithm
  }

  /// Signs a certificate with a new serial number.
  func sign(
    subject: [UInt8], publicKey: [UInt8], lifetime: Lifetime, extensions: [CertificateExtension],
    _ algorithm: SignatureAlgorithm, random: RandomSource
  ) throws -> IssuedCertificate {
    let serial = SerialNumber.random(random)
    let content = CertificateContent(
      serialNumber: serial, issuer: issuer.certificate.subject.der, subject: subject, notBefore: lifetime.notBefore,
      notAfter: lifetime.notAfter, publicKey: publicKey, extensions: extensions)
    return IssuedCertificate(
      der: try content.signed(by: key, algorithm), serialNumber: serial, notAfter: lifetime.notAfter, chain: chain,
      warnings: lifetime.warnings)
  }
}

extension PKIMount {
  /// The issuer, if it can sign certificates.
  /// - Parameter reference: an ID, a name, or `default`.
  func signer(_ reference: String) throws -> Signer {
    let authorities = try authorities()
    let issuer: Issuer
    do throws(EngineError) { _ = try authorities.issuer(reference) } catch {
      throw EngineError.invalid("could not fetch the CA certificate (was one set?): \(error)")
    }
    do throws(EngineError) {
      issuer = try authorities.issuer(reference, for: .issuingCertificates)
      return Signer(
        issuer: issuer, key: try signingKeyOrError(issuer),
        addresses: try authorities.resolvedAddresses(issuerID: issuer.id, own: issuer.addresses),
        chain: authorities.chain(of: issuer))
    } catch { throw EngineError.invalid("error fetching CA certificate: \(error)") }
  }

  private func signingKeyOrError(_ issuer: Issuer) throws(EngineError) -> AsymmetricKey {
    do { return try signingKey(of: issuer) } catch let error as EngineError { throw error } catch {
      throw EngineError(status: 500, messages: ["the issuer's private key cannot be read"])
    }
  }
}
