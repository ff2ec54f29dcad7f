internal import EngineAPI
internal import Primitives
internal import X509

/// Reads alternative names from the texts of a request.
extension AlternativeNames {
  /// Adds the common name if it is an email address or a host name, as clients look for names only here.
  mutating func add(commonName: String) throws(EngineError) {
    if commonName.isEmpty { return }
    if commonName.contains("@") {
      emailAddresses.append(commonName)
      return
    }
    let ascii = try Self.ascii(commonName)
    if HostName.isValidOrWildcard(ascii) { dnsNames.append(ascii) }
  }

  /// - Parameter list: host names and email addresses, separated by commas.
  mutating func add(list: String) throws(EngineError) {
    for part in list.split(separator: ",") {
      let name = part.trimmingWhitespace()
      if name.isEmpty { continue }
      if name.contains("@") {
        emailAddresses.append(name)
        continue
      }
      let ascii = try Self.ascii(name)
      guard HostName.isValidOrWildcard(ascii) else {
        throw .invalid("subject alternate name \(name) is not a valid DNS name and cannot be included as a SAN")
      }
      dnsNames.append(ascii)
    }
  }

  mutating func add(ipAddresses texts: [String]) throws(EngineError) {
    for text in texts where !text.isEmpty {
      guard let address = IPAddress.unmappedBytes(text) else {
        throw .invalid("the value \"\(text)\" is not a valid IP address")
      }
      ipAddresses.append(address)
    }
  }

  mutating func add(uris texts: [String]) throws(EngineError) {
    for text in texts where !text.isEmpty {
      guard URLText.isURI(text) else {
        throw .invalid("the provided URI Subject Alternative Name \"\(text)\" is invalid")
      }
      uris.append(text)
    }
  }

  mutating func add(otherNames texts: [OtherNameText]) throws(EngineError) {
    for text in texts {
      guard let name = text.name else {
        throw .invalid("could not parse requested other SAN: invalid OID \(text.type)")
      }
      otherNames.append(name)
    }
  }

  /// Host names and email addresses are sorted, and each occurs once.
  /// - Throws: if a name contains characters that certificates cannot contain here, such as "ö" and line feeds.
  mutating func normalize() throws(EngineError) {
    for name in dnsNames + emailAddresses where !name.utf8.allSatisfy({ $0.isASCIIGraphic }) {
      throw .invalid("subject alternate name \(name) contains invalid characters")
    }
    dnsNames = Self.unique(dnsNames)
    emailAddresses = Self.unique(emailAddresses)
  }

  private static func unique(_ names: [String]) -> [String] { StringSet(names).sorted { $0 < $1 } }

  private static func ascii(_ name: String) throws(EngineError) -> String {
    do throws(HostName.Invalid) { return try HostName.ascii(name) } catch {
      throw .invalid("idna: invalid label \"\(error.label)\"")
    }
  }
}
