internal import Primitives
internal import X509

/// What a client requests for a certificate, whichever way it does.
struct LeafRequest: Sendable {
  /// Where the names come from. Only error messages depend on it.
  enum Source: Sendable { case fields, certificateRequest }

  var source = Source.fields
  var commonName = ""
  /// Without the common name.
  var names = AlternativeNames()
  var serialNumber = ""
  var userIDs: [String] = []
  /// Whether the common name is not added to the alternative names.
  var excludesCommonName = false
}
