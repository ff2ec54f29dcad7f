internal import Commands
internal import JSONText
internal import Primitives

/// Compares a secret on the new server with its original.
extension SecretHistory {
  /// What is written in place of a value that cannot be read, so that later versions keep their numbers.
  static let placeholder: JSONObject = [:]

  /// Why this history is not an earlier state of `original`. Nil if it is one, so that no value of its own is lost when
  /// it gets the later versions and the deletions.
  func conflict(with original: SecretHistory) -> String? {
    if current > original.current { return "it has more versions" }
    // Only equal values show that both are the same secret.
    let lastEqual = numbers.last { hasValue($0) && versions[$0] == original.versions[$0] } ?? 0
    for number in numbers {
      switch original.versions[number] {
      case .readable:
        if versions[number] != original.versions[number] { return "version \(number) differs" }
      case .deleted where lastEqual > 0:
        // A deletion can be undone.
        continue
      default:
        if hasValue(number), number > lastEqual { return "version \(number) cannot be compared" }
      }
    }
    return nil
  }

  /// Whether clients get the same responses as from `original`.
  func isCopy(of original: SecretHistory) -> Bool {
    current == original.current && settings == original.settings
      && original.versions.allSatisfy { number, version in
        if case .readable = version { versions[number] == version } else { !isReadable(number) }
      }
  }

  /// Whether the version can be read and is not a placeholder.
  func hasValue(_ number: Int64) -> Bool { isReadable(number) && versions[number] != .readable(Self.placeholder) }
}
