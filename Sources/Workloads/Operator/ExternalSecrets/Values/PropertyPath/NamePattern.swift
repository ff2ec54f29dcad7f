internal import JSONText
internal import Primitives

/// A name with the wildcards `*` and `?`.
struct NamePattern: Sendable {
  enum Element: Sendable, Equatable {
    case character(Unicode.Scalar)
    case anyCharacter
    case anyText
  }

  private let elements: [Element]
  /// The name, if there are no wildcards.
  private let literal: String?

  init(_ elements: [Element]) {
    self.elements = elements
    var name = ""
    for case .character(let scalar) in elements { name.unicodeScalars.append(scalar) }
    literal = elements.contains(.anyText) || elements.contains(.anyCharacter) ? nil : name
  }

  func member(of value: JSONValue) -> JSONValue? {
    switch value {
    case .object(let object):
      if let literal { return object[literal] }
      return object.members.first { matches($0.name) }?.value
    case .array(let values):
      guard let literal, literal.utf8.allSatisfy({ $0.isASCIIDigit }),
        let index = Int(literal), values.indices.contains(index)
      else { return nil }
      return values[index]
    default: return nil
    }
  }

  /// The most that a comparison with this text can take.
  func steps(for text: String) -> Int { literal == nil ? elements.count * text.utf8.count : 0 }

  func matches(_ text: String) -> Bool {
    let text = Array(text.unicodeScalars)
    var at = 0
    var element = 0
    // Where to go on if the text after the last `*` does not match.
    var retry: (element: Int, at: Int)?
    while at < text.count {
      if element < elements.count, elements[element] == .anyText {
        retry = (element + 1, at)
        element += 1
      } else if element < elements.count,
        elements[element] == .anyCharacter || elements[element] == .character(text[at])
      {
        element += 1
        at += 1
      } else if let last = retry {
        retry = (last.element, last.at + 1)
        element = last.element
        at = last.at + 1
      } else {
        return false
      }
    }
    return elements[element...].allSatisfy { $0 == .anyText }
  }
}
