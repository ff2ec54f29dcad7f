internal import JSONText
internal import Primitives
package import SecretMemory

/// Replaces secrets in a program's output, also in base64, URL and JSON form, and if they are split between two writes.
package struct OutputMask: Sendable {
  package static let replacement = "[redacted]"
  /// Shorter values occur in every text.
  package static let shortestValue = 4

  /// The forms that begin with each byte, longest first.
  private let forms: [[[UInt8]]]
  /// Output that can be the beginning of a secret.
  private var buffered: [UInt8] = []

  package init(_ secrets: [SecretBytes]) {
    var all: StringMap<[UInt8]> = [:]
    for secret in secrets {
      for form in Self.forms(of: secret.withBytes { Array($0) }) where form.count >= Self.shortestValue {
        all[Hex.encode(form)] = form
      }
    }
    var forms = [[[UInt8]]](repeating: [], count: 256)
    for form in all.values.sorted(by: { $0.count > $1.count }) { forms[Int(form[0])].append(form) }
    self.forms = forms
  }

  /// Returns the output that can be printed now.
  package mutating func mask(_ output: some Collection<UInt8>) -> [UInt8] {
    buffered.append(contentsOf: output)
    return flush(isEnd: false)
  }

  /// Returns the rest after the last write.
  package mutating func finish() -> [UInt8] { flush(isEnd: true) }

  private mutating func flush(isEnd: Bool) -> [UInt8] {
    var out: [UInt8] = []
    var at = 0
    scan: while at < buffered.count {
      let rest = buffered[at...]
      for form in forms[Int(buffered[at])] {
        if rest.count >= form.count {
          guard rest.starts(with: form) else { continue }
          out.append(contentsOf: Self.replacement.utf8)
          at += form.count
          continue scan
        }
        if !isEnd, form.starts(with: rest) { break scan }
      }
      out.append(buffered[at])
      at += 1
    }
    buffered.removeFirst(at)
    return out
  }

  // MARK: Forms

  private static func forms(of value: [UInt8]) -> [[UInt8]] {
    guard value.count >= shortestValue else { return [] }
    var texts = [value]
    // Programs often print long values, such as keys, line by line.
    let lines = value.split(separator: 10).map { Array($0.last == 13 ? $0.dropLast() : $0) }
    if lines.count > 1 { texts += lines.filter { $0.count >= 8 } }
    var forms = texts
    for text in texts {
      forms += base64(text)
      forms += percentEncodings(text)
      forms += jsonEncodings(text)
    }
    return forms
  }

  /// The encoding depends on the position of the value in the encoded text, such as `user:password`. The characters at
  /// its edges also depend on the text around it, so they are left out.
  private static func base64(_ value: [UInt8]) -> [[UInt8]] {
    var forms: [[UInt8]] = []
    for shift in 0..<3 {
      let bits = (shift + value.count) * 8
      let first = (shift * 8 + 5) / 6
      for alphabet in [Base64.Alphabet.standard, .url] {
        let text = Array(
          Base64.encode([UInt8](repeating: 0, count: shift) + value, alphabet: alphabet, padded: false).utf8)
        let last = bits / 6
        if first < last, last <= text.count { forms.append(Array(text[first..<last])) }
      }
    }
    // The value alone, also with the line lengths of `base64` and `openssl`.
    let whole = Array(Base64.encode(value).utf8)
    forms.append(whole)
    for length in [76, 64] where whole.count > length {
      forms += stride(from: 0, to: whole.count, by: length).map { Array(whole[$0..<min($0 + length, whole.count)]) }
        .filter { $0.count >= 8 }
    }
    return forms
  }

  private static func percentEncodings(_ value: [UInt8]) -> [[UInt8]] {
    var forms: [[UInt8]] = []
    // Programs differ in what they leave as it is.
    for kept in ["-_.~", "-_.~/", "-_.~$&+,/:;=@", "-_.!~*'()"] {
      for isUppercase in [true, false] {
        for plus in [true, false] {
          var form: [UInt8] = []
          for byte in value {
            if byte.isASCIIAlphanumeric || kept.utf8.contains(byte) {
              form.append(byte)
            } else if byte == 0x20, plus {
              form.append(UInt8(ascii: "+"))
            } else {
              let digits = Hex.encode([byte])
              form += Array(("%" + (isUppercase ? digits.uppercased() : digits)).utf8)
            }
          }
          forms.append(form)
        }
      }
    }
    return forms
  }

  private static func jsonEncodings(_ value: [UInt8]) -> [[UInt8]] {
    // This program's own writer also escapes `<`, `>` and `&`; many others do not, and some escape `/`.
    let strict = JSONText(.string(String(decoding: value, as: UTF8.self))).bytes.dropFirst().dropLast()
    var plain: [UInt8] = []
    for byte in value {
      switch byte {
      case UInt8(ascii: "\""), UInt8(ascii: "\\"): plain += [UInt8(ascii: "\\"), byte]
      case 10: plain += Array("\\n".utf8)
      case 13: plain += Array("\\r".utf8)
      case 9: plain += Array("\\t".utf8)
      default: plain.append(byte)
      }
    }
    let slashes = plain.flatMap { $0 == UInt8(ascii: "/") ? [UInt8(ascii: "\\"), $0] : [$0] }
    return [Array(strict), plain, slashes]
  }

}
