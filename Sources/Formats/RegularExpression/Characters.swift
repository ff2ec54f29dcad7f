internal import Primitives

/// Reads characters as Go does, and knows which ones belong to the classes.
enum Characters {
  /// The character at a position. An invalid byte is U+FFFD with the length 1; at the end, the length is 0.
  static func next(_ input: [UInt8], _ at: Int) -> (value: UInt32, length: Int) {
    guard at < input.count else { return (.max, 0) }
    let lead = input[at]
    if lead < 0x80 { return (UInt32(lead), 1) }
    let length = lead >= 0xF0 ? 4 : lead >= 0xE0 ? 3 : 2
    guard lead >= 0xC2, lead < 0xF5, at + length <= input.count else { return (0xFFFD, 1) }
    var value = UInt32(lead) & (0x7F >> UInt32(length))
    for byte in input[(at + 1)..<(at + length)] {
      guard byte & 0xC0 == 0x80 else { return (0xFFFD, 1) }
      value = value << 6 | UInt32(byte & 0x3F)
    }
    let smallest: UInt32 = length == 2 ? 0x80 : length == 3 ? 0x800 : 0x10000
    guard value >= smallest, UnicodeScalar(value) != nil else { return (0xFFFD, 1) }
    return (value, length)
  }

  static func isWord(_ character: UInt32) -> Bool {
    character < 0x80
      && (character >= 48 && character <= 57 || character == 95
        || (character | 0x20) >= 97 && (character | 0x20) <= 122)
  }

  /// The character in its other cases.
  static func otherCases(_ character: UInt32) -> [UInt32] {
    if character < 0x80 {
      let lower = character | 0x20
      return lower >= 97 && lower <= 122 ? [character ^ 0x20] : []
    }
    guard let scalar = UnicodeScalar(character) else { return [] }
    var cases: [UInt32] = []
    func add(_ mapping: String) {
      guard mapping.unicodeScalars.count == 1, let other = mapping.unicodeScalars.first, other != scalar,
        !cases.contains(other.value)
      else { return }
      cases.append(other.value)
    }
    add(scalar.properties.lowercaseMapping)
    add(scalar.properties.uppercaseMapping)
    // Characters such as the Kelvin sign belong to the letters of their other case.
    for other in cases {
      guard let scalar = UnicodeScalar(other) else { continue }
      add(scalar.properties.lowercaseMapping)
      add(scalar.properties.uppercaseMapping)
    }
    return cases
  }
}

/// A class of characters: ranges, and Unicode categories such as `\p{Lu}`.
struct CharacterSet: Sendable {
  struct Category: Sendable {
    let name: String
    let isNegated: Bool
  }

  private(set) var ranges: [ClosedRange<UInt32>] = []
  private(set) var categories: [Category] = []
  var isNegated = false
  var ignoresCase = false

  static let last: UInt32 = 0x10FFFF

  init(_ ranges: [ClosedRange<UInt32>] = []) { self.ranges = ranges }

  mutating func add(_ other: CharacterSet) {
    ranges += other.ranges
    for category in other.categories { add(category) }
  }

  mutating func add(_ range: ClosedRange<UInt32>) { ranges.append(range) }
  /// Each category only once, because a search tries all of them.
  mutating func add(_ category: Category) {
    if categories.contains(where: { $0.name == category.name && $0.isNegated == category.isNegated }) { return }
    categories.append(category)
  }

  /// All characters that are in none of the ranges. The ranges must be sorted.
  var complement: CharacterSet {
    var gaps: [ClosedRange<UInt32>] = []
    var next: UInt32 = 0
    for range in ranges {
      if range.lowerBound > next { gaps.append(next...(range.lowerBound - 1)) }
      next = range.upperBound + 1
    }
    if next <= Self.last { gaps.append(next...Self.last) }
    return CharacterSet(gaps)
  }

  /// Sorts and joins the ranges, so that a search is fast.
  mutating func optimize() {
    var joined: [ClosedRange<UInt32>] = []
    for range in ranges.sorted(by: { $0.lowerBound < $1.lowerBound }) {
      if let previous = joined.last, range.lowerBound <= previous.upperBound &+ 1 {
        joined[joined.count - 1] = previous.lowerBound...max(previous.upperBound, range.upperBound)
      } else {
        joined.append(range)
      }
    }
    ranges = joined
  }

  func contains(_ character: UInt32) -> Bool {
    let isMember =
      hasMember(character) || ignoresCase && Characters.otherCases(character).contains { hasMember($0) }
    return isMember != isNegated
  }

  private func hasMember(_ character: UInt32) -> Bool {
    var low = 0
    var high = ranges.count
    while low < high {
      let middle = (low + high) / 2
      if ranges[middle].upperBound < character { low = middle + 1 } else { high = middle }
    }
    if low < ranges.count, ranges[low].lowerBound <= character { return true }
    return categories.contains { $0.contains(character) }
  }
}

extension CharacterSet.Category {
  /// The names of the general categories (Unicode, section 4.5). A single letter stands for all that begin with it.
  static let names = [
    "L", "Lu", "Ll", "Lt", "Lm", "Lo", "M", "Mn", "Mc", "Me", "N", "Nd", "Nl", "No", "P", "Pc", "Pd", "Ps", "Pe", "Pi",
    "Pf", "Po", "S", "Sm", "Sc", "Sk", "So", "Z", "Zs", "Zl", "Zp", "C", "Cc", "Cf", "Co", "Cs",
  ]

  func contains(_ character: UInt32) -> Bool {
    guard let scalar = UnicodeScalar(character) else { return isNegated }
    return Self.name(scalar.properties.generalCategory).hasPrefix(name) != isNegated
  }

  private static func name(_ category: Unicode.GeneralCategory) -> String {
    switch category {
    case .uppercaseLetter: "Lu"
    case .lowercaseLetter: "Ll"
    case .titlecaseLetter: "Lt"
    case .modifierLetter: "Lm"
    case .otherLetter: "Lo"
    case .nonspacingMark: "Mn"
    case .spacingMark: "Mc"
    case .enclosingMark: "Me"
    case .decimalNumber: "Nd"
    case .letterNumber: "Nl"
    case .otherNumber: "No"
    case .connectorPunctuation: "Pc"
    case .dashPunctuation: "Pd"
    case .openPunctuation: "Ps"
    case .closePunctuation: "Pe"
    case .initialPunctuation: "Pi"
    case .finalPunctuation: "Pf"
    case .otherPunctuation: "Po"
    case .mathSymbol: "Sm"
    case .currencySymbol: "Sc"
    case .modifierSymbol: "Sk"
    case .otherSymbol: "So"
    case .spaceSeparator: "Zs"
    case .lineSeparator: "Zl"
    case .paragraphSeparator: "Zp"
    case .control: "Cc"
    case .format: "Cf"
    case .surrogate: "Cs"
    case .privateUse: "Co"
    default: ""
    }
  }
}
