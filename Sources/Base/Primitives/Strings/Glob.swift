/// Names of roles, accounts and the like, in which `*` matches any characters, including none.
package enum Glob {
  package static func matches(_ pattern: String, _ text: String) -> Bool {
    let parts = pattern.utf8.split(separator: UInt8(ascii: "*"), omittingEmptySubsequences: false)
    guard parts.count > 1, let first = parts.first, let last = parts.last else { return pattern == text }
    var rest = Array(text.utf8)[...]
    guard rest.starts(with: first) else { return false }
    rest = rest.dropFirst(first.count)
    // The leftmost place of each part leaves the most for those after it.
    for part in parts.dropFirst().dropLast() {
      while !rest.starts(with: part) {
        if rest.count <= part.count { return false }
        rest = rest.dropFirst()
      }
      rest = rest.dropFirst(part.count)
    }
    return rest.count >= last.count && rest.suffix(last.count).elementsEqual(last)
  }
}
