internal import GoTemplate
internal import Primitives
internal import RegularExpression

/// Filters and sorts addresses, with the words of the template function `sockaddr`.
extension [InterfaceAddress] {
  /// - Parameter keeps: whether those that match stay, or the others.
  func filtered(by selector: String, _ wanted: String, keeps: Bool = true) throws(TemplateError) -> Self {
    var found: Self = []
    for address in self where try address.matches(selector.lowercased(), wanted) == keeps { found.append(address) }
    return found
  }

  /// - Parameter order: criteria with commas between them, such as `default,-size`.
  func sorted(inOrder order: String) throws(TemplateError) -> Self {
    var sorted = self
    // Sorting is stable, so the first criterion comes last.
    for text in order.lowercased().split(separator: ",").map({ $0.trimmingWhitespace() }).reversed() {
      let key: (InterfaceAddress) -> [UInt8]
      switch text.hasPrefix("-") || text.hasPrefix("+") ? String(text.dropFirst()) : text {
      case "address": key = { [$0.isVersion4 ? 0 : 1] + $0.bytes }
      case "default": key = { [$0.isDefault ? 0 : 1] }
      case "name": key = { [UInt8]($0.name.utf8) }
      case "private": key = { [$0.isPrivate ? 0 : 1] }
      case "size": key = { [UInt8(clamping: $0.maskBits)] }
      case "type": key = { [$0.isVersion4 ? 0 : 1] }
      default: throw TemplateError("unknown sort type \"\(text)\"")
      }
      let isReversed = text.hasPrefix("-")
      sorted.sort { key(isReversed ? $1 : $0).lexicographicallyPrecedes(key(isReversed ? $0 : $1)) }
    }
    return sorted
  }
}

extension InterfaceAddress {
  fileprivate func matches(_ selector: String, _ wanted: String) throws(TemplateError) -> Bool {
    if selector == "name" || selector == "address" {
      do throws(RegularExpressionError) {
        return try RegularExpression(wanted).firstMatch(in: selector == "name" ? name : withMask) != nil
      } catch { throw TemplateError("\(error)") }
    }
    let words = wanted.lowercased().split(separator: "|").map { String($0) }
    if selector == "flag" || selector == "flags" { return try hasFlags(words) }
    var isMatch = false
    for word in words where try matches(selector, word: word) { isMatch = true }
    return isMatch
  }

  private func matches(_ selector: String, word: String) throws(TemplateError) -> Bool {
    switch (selector, word) {
    case ("type", "ip"), ("type", "unix"): return word == "ip"
    case ("type", "ipv4"), ("type", "ipv6"): return isVersion4 == (word == "ipv4")
    case ("network", _) where AddressBlock(word) != nil: return isInside(word)
    case ("size", _) where UInt8(word) != nil: return Int(word) == maskBits
    case ("rfc", _), ("rfcs", _): if let ranges = Self.reservedRanges[word] { return isInside(ranges) }
    default: break
    }
    throw TemplateError("unsupported selector \"\(selector)\" \"\(word)\"")
  }

  /// The interface must have all of its flags, or the address one of its properties.
  private func hasFlags(_ words: [String]) throws(TemplateError) -> Bool {
    let loopback = "127.0.0.0/8 ::1"
    let linkLocal = "169.254.0.0/16 fe80::/10"
    var ofInterface: [Bool] = []
    var hasProperty = false
    for word in words {
      switch word {
      case "up", "broadcast", "multicast", "point-to-point", "loopback": ofInterface.append(flags.contains(word))
      case "down": ofInterface.append(!flags.contains("up"))
      case "forwardable": hasProperty = hasProperty || isForwardable
      case "link-local unicast": hasProperty = hasProperty || isInside(linkLocal)
      case "global unicast": hasProperty = hasProperty || !isInside("\(loopback) \(linkLocal) 224.0.0.0/4 ff00::/8")
      default: throw TemplateError("unsupported interface flag \"\(word)\"")
      }
    }
    return hasProperty || !ofInterface.isEmpty && !ofInterface.contains(false)
  }
}
