internal import EnvironmentText
package import Primitives

/// The variables of the files of `coffer exec -env-file`, with `${NAME}` inserted as far as no secret is needed.
///
/// Only text of the files can be a reference or name a variable. Text from the environment or from a secret is inserted
/// as it is.
package struct FileVariables: Sendable {
  enum Part: Sendable {
    /// From a file.
    case text(String)
    case inherited(String)
    /// `place` is the prefix of its error messages.
    case field(VariableSource, place: String)
    /// The first parts, unless their value is empty.
    case either([Part], default: [Part])
  }

  /// Each line can double a value.
  private static let maxBytes: Int = 1 << 20
  private static let referencePrefix: String = "vault:"

  private(set) var entries: [(name: String, parts: [Part])] = []
  private var known: StringMap<[Part]>
  private var insertableBytes: Int = maxBytes

  /// - Parameter fields: those of `-env`.
  package init(environment: StringMap<String>, fields: [VariableSource] = []) {
    known = environment.mapValues { [.inherited($0)] }
    for field in fields { known[field.name] = [.field(field, place: "")] }
  }

  /// Adds the variables of a file. A value of the form `vault:PATH#FIELD` refers to a secret.
  /// - Returns: warnings about values that are probably not meant as they are read.
  package mutating func add(file path: String, text: String) throws(ExecError) -> [String] {
    let file: (assignments: [EnvironmentFile.Assignment], notes: [EnvironmentFile.Note])
    do { file = try EnvironmentFile.assignments(in: text) } catch { throw ExecError("\(path), \(error)") }
    var warnings = file.notes.map { "\(path): \($0)" }
    for assignment in file.assignments {
      let place = "\(path), line \(assignment.line): "
      let parts = try resolved(assignment.name, try expanded(assignment.pieces, place), place)
      if case .text? = parts.first, let value = Self.plainText(parts), Self.resemblesReference(value) {
        warnings.append(
          place + "\(assignment.name) is passed as text. If it should refer to a secret, write vault:PATH#FIELD")
      }
      known[assignment.name] = parts
      entries.removeAll { $0.name == assignment.name }
      entries.append((assignment.name, parts))
    }
    return warnings
  }

  private mutating func expanded(_ pieces: [EnvironmentFile.Assignment.Piece], _ place: String) throws(ExecError)
    -> [Part]
  {
    var parts: [Part] = []
    for piece in pieces {
      switch piece {
      case .text(let text): parts.append(.text(text))
      case .variable(let name, let fallback):
        let value = known[name]
        insertableBytes -= Self.size(value ?? [])
        guard insertableBytes >= 0 else { throw ExecError(place + "variables make the values too large") }
        guard let fallback else {
          guard let value else {
            throw ExecError(
              place + "\(name) is set neither by an earlier line nor in the environment. Set it, write "
                + "${\(name):-default}, or put the value in single quotes to keep it as it is")
          }
          parts += value
          continue
        }
        if let value, Self.plainText(value) == nil {
          parts.append(.either(value, default: try resolved(name, try expanded(fallback, place), place)))
        } else if let value, Self.plainText(value)?.isEmpty == false {
          parts += value
        } else {
          parts += try expanded(fallback, place)
        }
      }
    }
    return parts
  }

  /// Turns a value that is a reference into its field.
  private func resolved(_ name: String, _ parts: [Part], _ place: String) throws(ExecError) -> [Part] {
    // A character stands for each inserted text that cannot be a reference itself.
    let own = parts.map { part in if case .text(let text) = part { text } else { "x" } }.joined()
    if own.utf8.contains(0) { throw ExecError(place + "the value contains a zero byte") }
    guard own.hasPrefix(Self.referencePrefix),
      !Self.isOtherText((Self.plainText(parts) ?? own).dropFirst(Self.referencePrefix.count))
    else {
      guard Self.embedsReference(own) else { return parts }
      throw ExecError(place + "a reference must be the whole value. Give it a name, and use that as ${NAME}")
    }
    guard let reference = Self.plainText(parts)?.after(prefix: Self.referencePrefix) else {
      throw ExecError(place + "a reference cannot contain a secret")
    }
    guard let source = try? VariableSource("\(name)=\(reference)") else {
      throw ExecError(place + "a reference is vault:PATH#FIELD, such as vault:secret/shop#key")
    }
    return [.field(source, place: place)]
  }

  /// Nil if the value needs a secret.
  private static func plainText(_ parts: [Part]) -> String? {
    var value = ""
    for part in parts {
      switch part {
      case .text(let text), .inherited(let text): value += text
      case .field, .either: return nil
      }
    }
    return value
  }

  private static func size(_ parts: [Part]) -> Int {
    parts.reduce(0) { total, part in
      switch part {
      case .text(let text), .inherited(let text): total + 1 + text.utf8.count
      case .field: total + 1024
      case .either(let first, let second): total + 1024 + size(first) + size(second)
      }
    }
  }

  /// Whether the text after `vault:` is not a secret reference, but the port of a host named `vault` (`vault:8200`) or
  /// a transit ciphertext (`vault:v1:…`).
  private static func isOtherText(_ rest: Substring) -> Bool {
    !rest.contains("#") && rest.utf8.drop { $0 == UInt8(ascii: "v") }.first?.isASCIIDigit == true
  }

  private static func embedsReference(_ value: String) -> Bool {
    value.split(separator: referencePrefix, omittingEmptySubsequences: false).dropFirst().contains {
      $0.contains("#") && $0.utf8.first?.isASCIIDigit == false
    }
  }

  /// Whether the value has the form `[WORD:]PATH#FIELD`, or is a reference of another secrets manager.
  private static func resemblesReference(_ value: String) -> Bool {
    func isName(_ text: Substring, with others: String) -> Bool {
      !text.isEmpty && text.utf8.allSatisfy { $0.isASCIIAlphanumeric || others.utf8.contains($0) }
    }
    let halves = value.trimmingWhitespace().split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
    let word = halves.count == 2 ? halves[0].lowercased() : nil
    let rest = halves.last?.drop { $0 == " " } ?? ""
    if let word, !isName(word[...], with: "+-_") { return false }
    let isManager = ["vault", "coffer", "bao", "openbao", "op", "ref+vault"].contains(word ?? "")
    if rest.hasPrefix("//") { return isManager }
    let parts = rest.split(separator: "#", omittingEmptySubsequences: false)
    guard let path = parts.first, isName(path, with: "/._-?=@"), path.utf8.first?.isASCIIDigit == false else {
      return false
    }
    let hasFolder = path.split(separator: "/").count > 1
    if parts.count == 1 { return isManager && hasFolder }
    return parts.count == 2 && isName(parts[1], with: "._-") && (hasFolder || isManager)
  }
}
