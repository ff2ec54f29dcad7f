internal import EngineAPI
internal import Primitives

/// How a role asks OCSP responders whether a certificate was revoked.
struct OCSPSettings: Record {
  private(set) var isEnabled = false
  private(set) var authorities: PEMCertificates = PEMCertificates()
  /// Nil if the role never had any.
  private(set) var servers: [String]?
  private(set) var failsOpen = false
  private(set) var queriesAllServers = false
  private(set) var maxAge = TimeSpan.zero
  private(set) var maxRetries: Int64 = 4

  static let schema: RecordSchema<OCSPSettings> = RecordSchema("the OCSP settings", durations: .seconds) { ocsp in
    ocsp.field(\.isEnabled, "ocsp_enabled", "Ask an OCSP responder whether a certificate was revoked.")
    ocsp.field(
      \.authorities,
      .string(
        "ocsp_ca_certificates",
        """
        PEM certificates that may sign OCSP responses, beside the issuer. A role for a single certificate needs \
        its issuer here, even with `ocsp_fail_open`.
        """)
    ) { text in
      if let certificates = PEMCertificates.parsed(text) { return certificates }
      throw EngineError.invalid("failed to parse certificate in ocsp_ca_certificates")
    }.freeText().essential()
    ocsp.field(
      \.servers, "ocsp_servers_override", "URLs of OCSP responders to use instead of those in the certificates.")
    ocsp.field(\.failsOpen, "ocsp_fail_open", "Accept certificates if no responder answers or knows them.")
    ocsp.field(
      \.queriesAllServers, "ocsp_query_all_servers",
      "Ask all responders. Each of them must report that the certificate is good.")
    ocsp.field(
      \.maxAge, "ocsp_this_update_max_age",
      "Refuse responses that are older than this. 0 means until their expiry, or a day without one."
    )
    .essential()
    ocsp.field(
      \.maxRetries, "ocsp_max_retries", "How often to ask a responder again that does not answer, up to 10 times."
    )
    .atLeast(0, "ocsp_max_retries can not be a negative number").essential()
    func needsOCSP(_ name: String, isSet: @escaping (OCSPSettings) -> Bool) {
      ocsp.contradiction(name, "without ocsp_enabled=true", cure: "set that, or remove \(name)") {
        !$0.isEnabled && isSet($0)
      }
    }
    needsOCSP("ocsp_ca_certificates") { !$0.authorities.text.isEmpty }
    needsOCSP("ocsp_servers_override") { $0.servers?.contains { !$0.isEmpty } ?? false }
    needsOCSP("ocsp_query_all_servers") { $0.queriesAllServers }
    needsOCSP("ocsp_this_update_max_age") { $0.maxAge > .zero }
  }
}
