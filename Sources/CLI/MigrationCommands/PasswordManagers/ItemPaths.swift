internal import Primitives

/// Decides the paths of imported items: `FOLDER/NAME`. The same export always gives the same paths.
enum ItemPaths {
  static let maximumNameBytes = 100

  /// The paths in the order of the items. A path that several items want goes to the first live one. The others get
  /// numbers, but never the path that another item has by its own name.
  static func paths(of items: [PasswordExport.Item]) -> [String] {
    var paths = items.map(plainPath)
    var names = UniqueNames()
    var repeated: [Int] = []
    for state in PasswordExport.State.allCases {
      for index in items.indices where items[index].state == state {
        if names.contains(paths[index]) { repeated.append(index) } else { _ = names.claim(paths[index]) }
      }
    }
    for index in repeated { paths[index] = names.claim(paths[index]) }
    return paths
  }

  static func plainPath(of item: PasswordExport.Item) -> String {
    (item.folders + [item.name]).map(segment).joined(separator: "/")
  }

  /// A name as a part of a path. Letters and digits of all languages stay, and so do `.`, `_`, `-` and `@`. Others
  /// become a dash, because they separate parts, are wildcards in policies, or need quotes in a shell.
  static func segment(_ name: String) -> String {
    var kept: [Unicode.Scalar] = []
    var bytes = 0
    for scalar in name.unicodeScalars {
      let next = isKept(scalar) ? scalar : "-"
      // Paths cannot contain "..".
      if next == kept.last && (next == "-" || next == ".") { continue }
      bytes += UTF8.width(next)
      if bytes > maximumNameBytes { break }
      kept.append(next)
    }
    while let last = kept.last, last == "-" || last == "." { kept.removeLast() }
    let rest = kept.drop { $0 == "-" || $0 == "." }
    return rest.isEmpty ? "unnamed" : String(scalars: rest)
  }

  private static func isKept(_ scalar: Unicode.Scalar) -> Bool {
    switch scalar {
    case ".", "_", "-", "@": true
    // Invisible ones such as variation selectors, which belong to emoji.
    case _ where scalar.properties.isDefaultIgnorableCodePoint: false
    default:
      switch scalar.properties.generalCategory {
      case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .nonspacingMark,
        .spacingMark, .decimalNumber:
        true
      default: false
      }
    }
  }
}
