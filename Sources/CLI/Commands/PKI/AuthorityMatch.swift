internal import Client
internal import CommandFramework
internal import JSONText
internal import Primitives
internal import X509

/// An issuer as the server returns it.
struct AuthorityData {
  let certificate: Certificate
  /// Begins with the certificate itself.
  let chain: [Certificate]

  init(_ call: Invocation, _ client: APIClient, path: String) throws(CommandFailure) {
    let secret = try call.attempt("Unable to read the issuer \(path)") { () throws(APIError) in
      try client.secret(APIRequest("GET", path))
    }
    let text = secret?.data?["certificate"]?.stringValue ?? ""
    let texts = (secret?.data?["ca_chain"]?.arrayValue ?? []).compactMap(\.stringValue)
    do throws(MalformedStructure) {
      guard let certificate = try Certificate.all(pem: text).first else {
        throw MalformedStructure("there is no certificate")
      }
      self.certificate = certificate
      chain = try Certificate.all(pem: texts.joined(separator: "\n"))
    } catch { throw .remote("The server's response about \(path) is not an issuer: \(error)") }
  }
}

/// Which parts of two certificates agree if one authority has signed the other.
struct AuthorityMatch {
  /// Names of the fields in the output, with the results.
  let results: [(name: String, isMatch: Bool)]

  init(issuer: AuthorityData, issued: AuthorityData, at now: Timestamp) {
    let parent = issuer.certificate
    let child = issued.certificate
    let verified = try? child.verify(
      authorities: [parent], intermediates: issued.chain, at: now, purpose: ExtendedKeyUsage.any)
    results = [
      ("key_id_match", child.authorityKeyID == parent.subjectKeyID && !parent.subjectKeyID.isEmpty),
      ("path_match", issued.chain.contains(parent)), ("signature_match", child.hasSignature(of: parent)),
      ("subject_match", child.issuer.der == parent.subject.der), ("trust_match", verified != nil),
    ]
  }

  var isComplete: Bool { results.allSatisfy(\.isMatch) }
}
