package import EngineAPI
internal import Primitives

/// Validates the reason that a person gives for requesting temporary access, deciding on an approval or accepting a
/// warning. The reason must be a single line, because terminals and chats show it, and a second line could pass for a
/// statement of the server.
package enum StatedReason {
  private static let maximumBytes: Int = 1024

  package static func checked(_ reason: String) throws(EngineError) -> String {
    let unprintable = reason.unicodeScalars.first(where: disturbsLine)
    if reason.utf8.count <= maximumBytes, unprintable == nil { return reason.trimmingWhitespace() }
    let code = unprintable.map { String(("000" + String($0.value, radix: 16, uppercase: true)).suffix(4)) }
    throw EngineError.invalid("the reason must be one line of at most \(maximumBytes) bytes").concerning("reason")
      .because(
        code.map { "the reason contains the invisible character U+\($0): remove it" }
          ?? "the reason has \(reason.utf8.count) bytes, and the limit is \(maximumBytes)")
  }

  static func isPlainLine(_ text: String) -> Bool { !text.unicodeScalars.contains(where: disturbsLine) }

  /// Whether a Unicode scalar can break the line, or change the order in which the other characters appear.
  private static func disturbsLine(_ scalar: Unicode.Scalar) -> Bool {
    scalar.isControl || [.lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
  }
}
