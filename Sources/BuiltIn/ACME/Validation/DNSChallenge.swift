internal import Cryptography
internal import DNSClient
internal import Primitives

extension ChallengeValidator {
  /// dns-01 (RFC 8555, section 8.4): a TXT record with the hash of the key authorization.
  func checkDNS(_ identifier: ACMEIdentifier, _ authorization: String) throws(ACMEProblem) {
    let name = "_acme-challenge." + identifier.value
    let records: [[UInt8]]
    do throws(DNSFailure) { records = try resolver.texts(of: name) } catch {
      throw ACMEProblem(.dns, "cannot find a TXT record of \(name): \(error)")
    }
    let expected = Base64.encode(
      HashFunction.sha256.digest(of: Array(authorization.utf8)), alphabet: .url, padded: false)
    guard records.contains(Array(expected.utf8)) else {
      throw ACMEProblem(.unauthorized, "no TXT record of \(name) has the expected value")
    }
  }
}
