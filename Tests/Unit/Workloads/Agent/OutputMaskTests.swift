import JSONText
import Primitives
import SecretMemory
import Testing

@testable import Agent

@Suite struct OutputMaskTests {
  private let secret = "p/ss w\"rd&ü+1"

  private func masked(_ text: String, pieces: Int = .max) -> String {
    var mask = OutputMask([SecretBytes(secret)])
    var out: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while !rest.isEmpty {
      out += mask.mask(rest.prefix(pieces))
      rest = rest.dropFirst(pieces)
    }
    return String(decoding: out + mask.finish(), as: UTF8.self)
  }

  @Test func replacesTheValueInAllForms() {
    let bytes = Array(secret.utf8)
    let forms = [
      secret, Base64.encode(bytes), Base64.encode(bytes, alphabet: .url, padded: false),
      PercentEncoding.encode(secret), JSONText(.string(secret)).string,
    ]
    for form in forms { #expect(masked("a \(form) b").contains("[redacted]"), "\(form)") }
    #expect(masked("password=\(secret)\n") == "password=[redacted]\n")
  }

  @Test func findsTheValueInsideOfEncodedText() {
    for user in ["u", "us", "use"] {
      let header = Base64.encode(Array("\(user):\(secret)".utf8))
      #expect(masked("Authorization: Basic \(header)").contains("[redacted]"))
    }
  }

  @Test(arguments: 1...5) func findsValuesThatAreSplitBetweenWrites(_ size: Int) {
    #expect(masked("x\(secret)y\(secret)", pieces: size) == "x[redacted]y[redacted]")
  }

  @Test func keepsOtherOutput() {
    #expect(masked("p/ss and p/ss w") == "p/ss and p/ss w")
    var mask = OutputMask([SecretBytes("abc"), SecretBytes("")])
    #expect(mask.mask(Array("abc abc".utf8)) == Array("abc abc".utf8))
  }

  @Test func masksTheLinesOfAKey() {
    var mask = OutputMask([SecretBytes("-----BEGIN-----\nMIIBVgIBADANBg\n-----END-----\n")])
    let out = mask.mask(Array("  MIIBVgIBADANBg\n".utf8)) + mask.finish()
    #expect(String(decoding: out, as: UTF8.self) == "  [redacted]\n")
  }
}
