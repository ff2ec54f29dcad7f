internal import EngineAPI
internal import JSONText
internal import Primitives

extension ConnectionRecord {
  /// The `data` of a response to a read. Passwords in the URL are masked. `secrets` are left out.
  func responseData(_ format: ConnectionURLFormat) -> JSONObject {
    var masked = details
    if let url = details["connection_url"]?.stringValue { masked["connection_url"] = .string(format.masked(url)) }
    var fields = responseFields
    fields["connection_details"] = .object(masked)
    return fields
  }

  /// Whether the URL contains a plaintext password.
  func urlContainsPassword(_ format: ConnectionURLFormat) -> Bool {
    guard let url = details["connection_url"]?.stringValue else { return false }
    return !url.contains("{{username}}") && format.masked(url) != url
  }
}

extension ConnectionURLFormat {
  /// Whether one of the URL's passwords is the mask, as in the response to a read.
  func hasMaskedPassword(_ url: String) -> Bool {
    func passwords(withMaskAs text: String) -> Int {
      masked(url.replacing(MaskedURL.mask, with: text)).utf8.ranges(of: MaskedURL.mask.utf8).count
    }
    // A placeholder is no password.
    return passwords(withMaskAs: "other") > passwords(withMaskAs: "{{password}}")
  }
}

/// Masks the password in a connection URL.
enum MaskedURL {
  static let mask = "xxxxx"

  static func text(_ url: String) -> String {
    guard let scheme = url.firstRange(of: "://") else { return pairs(url) }
    let rest = url[scheme.upperBound...]
    let authority = rest.prefix { $0 != "/" && $0 != "?" }
    let head = String(url[..<scheme.upperBound])
    return head + user(authority) + query(rest[authority.endIndex...])
  }

  /// `user:password@host`
  private static func user(_ authority: Substring) -> String {
    guard let at = authority.lastIndex(of: "@"), let colon = authority[..<at].firstIndex(of: ":") else {
      return String(authority)
    }
    let password = authority[authority.utf8.index(after: colon)..<at]
    if password.isEmpty || password == "{{password}}" { return String(authority) }
    return String(authority[...colon]) + mask + String(authority[at...])
  }

  /// `/database?name=value&name=value`
  private static func query(_ text: Substring) -> String {
    guard let mark = text.firstIndex(of: "?") else { return String(text) }
    let pairs = text[text.utf8.index(after: mark)...].split(separator: "&", omittingEmptySubsequences: false)
    let masked = pairs.map { pair -> String in
      guard let equals = pair.firstIndex(of: "="), pair[..<equals].lowercased().hasSuffix("password") else {
        return String(pair)
      }
      let value = pair[equals...].dropFirst()
      return value.isEmpty || value == "{{password}}" ? String(pair) : String(pair[...equals]) + mask
    }
    return String(text[...mark]) + masked.joined(separator: "&")
  }

  /// `key=value` pairs. Values that contain spaces are in single quotes.
  private static func pairs(_ text: String) -> String {
    var result = ""
    var rest = text[...]
    while let name = rest.firstRange(of: "password") {
      var value = rest[name.upperBound...].drop { $0 == " " }
      guard value.first == "=" else {
        result += rest[..<name.upperBound]
        rest = rest[name.upperBound...]
        continue
      }
      value = value.dropFirst().drop { $0 == " " }
      let password = value[..<end(of: value)]
      let isPlaceholder = password.isEmpty || password == "{{password}}" || password == "'{{password}}'"
      result += rest[..<value.startIndex]
      result += isPlaceholder ? String(password) : mask
      rest = rest[password.endIndex...]
    }
    return result + rest
  }

  /// Where the first of the values ends.
  private static func end(of values: Substring) -> String.Index {
    var isQuoted = false
    var end = values.startIndex
    while end < values.endIndex, isQuoted || values[end] != " " {
      if values[end] == "\\", values.index(after: end) < values.endIndex {
        end = values.index(after: end)
      } else if values[end] == "'" {
        isQuoted.toggle()
      }
      end = values.index(after: end)
    }
    return end
  }
}
