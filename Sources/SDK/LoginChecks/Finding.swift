internal import JSONText
package import Primitives

/// One result of a check: what was looked at, what is expected, and what was found. Never contains a token or password.
package struct Finding: Sendable, Equatable {
  package enum Result: String, Sendable { case ok, failed, skipped }

  /// Longer values would make the table of the command line unreadable.
  private static let maxCharacters = 300

  package let name: String
  package let result: Result
  package let expected: String
  package let found: String

  package init(_ name: String, _ result: Result, expected: String = "", found: String) {
    self.name = name
    self.result = result
    self.expected = Self.shortened(expected)
    self.found = Self.shortened(found)
  }

  package init(_ name: String, _ isOK: Bool, expected: String, found: String) {
    self.init(name, isOK ? .ok : .failed, expected: expected, found: found)
  }

  /// Runs a step that a login also takes. Its error is what was found.
  package init<E: Error>(_ name: String, expected: String, _ step: () throws(E) -> String) {
    let outcome: (result: Result, found: String)
    do throws(E) { outcome = (.ok, try step()) } catch { outcome = (.failed, "\(error)") }
    self.init(name, outcome.result, expected: expected, found: outcome.found)
  }

  private static func shortened(_ text: String) -> String {
    text.utf8.count > maxCharacters ? String(text.prefix(maxCharacters)) + "…" : text
  }

  var json: JSONValue {
    ["name": .string(name), "result": .string(result.rawValue), "expected": .string(expected), "found": .string(found)]
  }
}

extension Finding {
  /// Whether a token is valid at this time.
  /// - Parameter check: throws what is wrong.
  package static func times<E: Error>(at now: Timestamp, _ check: () throws(E) -> Void) -> Finding {
    Finding("times", expected: "valid at \(Timestamp(seconds: now.seconds).rfc3339)") { () throws(E) in
      try check()
      return "valid"
    }
  }

  /// Whether a client with this address can log in.
  /// - Parameter blocks: empty for all clients.
  package static func address(_ name: String, _ address: String, in blocks: [AddressBlock]) -> Finding {
    Finding(
      name, blocks.isEmpty || blocks.contains { $0.contains(address) },
      expected: blocks.isEmpty ? "any" : blocks.map(\.description).joined(separator: ", "), found: address)
  }
}
