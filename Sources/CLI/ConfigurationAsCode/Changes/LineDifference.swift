internal import Primitives

/// Compares texts line by line.
enum LineDifference {
  /// Removed lines begin with `- `, added ones with `+ `. Of equal lines, only those next to a change remain.
  static func lines(_ old: [String], _ new: [String]) -> [String] {
    // The table below has a cell for each pair of lines.
    guard old.count * new.count <= 4_000_000 else {
      var all = old.map { "- \($0)" }
      all += new.map { "+ \($0)" }
      return all
    }
    let all = merged(old, new)
    var result: [String] = []
    var isGap = false
    for (i, line) in all.enumerated() {
      let nearby = all[max(0, i - 2)...min(all.count - 1, i + 2)]
      if nearby.contains(where: { !$0.hasPrefix("  ") }) {
        if isGap { result.append("  …") }
        isGap = false
        result.append(line)
      } else {
        isGap = true
      }
    }
    return result
  }

  private static func merged(_ old: [String], _ new: [String]) -> [String] {
    // `common[i][j]` is the length of the longest common subsequence of the lines from i and from j.
    var common = Array(repeating: Array(repeating: 0, count: new.count + 1), count: old.count + 1)
    for i in old.indices.reversed() {
      for j in new.indices.reversed() {
        common[i][j] = old[i] == new[j] ? common[i + 1][j + 1] + 1 : max(common[i + 1][j], common[i][j + 1])
      }
    }
    var i = 0
    var j = 0
    var lines: [String] = []
    while i < old.count || j < new.count {
      if i < old.count, j < new.count, old[i] == new[j] {
        lines.append("  " + old[i])
        i += 1
        j += 1
      } else if j == new.count || i < old.count && common[i + 1][j] >= common[i][j + 1] {
        lines.append("- " + old[i])
        i += 1
      } else {
        lines.append("+ " + new[j])
        j += 1
      }
    }
    return lines
  }
}
