internal import Primitives

/// The ASCII form of international labels (RFC 3492).
enum Punycode {
  private static let base = 36
  private static let lowestThreshold = 1
  private static let highestThreshold = 26

  /// A label with characters outside of ASCII as `xn--…`. Nil if it is too long.
  static func label(_ label: Substring) -> String? {
    let scalars = label.unicodeScalars.map { Int($0.value) }
    if scalars.count > 63 { return nil }
    var out = scalars.filter { $0 < 0x80 }.map { UInt8(truncatingIfNeeded: $0) }
    let plain = out.count
    if plain > 0 { out.append(UInt8(ascii: "-")) }
    var next = 0x80
    var delta = 0
    var bias = 72
    var handled = plain
    // 63 code points below 0x110000 cannot overflow an Int.
    while handled < scalars.count {
      guard let smallest = scalars.filter({ $0 >= next }).min() else { return nil }
      delta += (smallest - next) * (handled + 1)
      next = smallest
      for scalar in scalars {
        if scalar < next { delta += 1 }
        if scalar == next {
          out += digits(of: delta, bias: bias)
          bias = adapted(delta, isFirst: handled == plain, count: handled + 1)
          delta = 0
          handled += 1
        }
      }
      delta += 1
      next += 1
    }
    let text = "xn--" + String(decoding: out, as: UTF8.self)
    return text.utf8.count > 63 ? nil : text
  }

  /// A number with variable base, beginning with its lowest digit.
  private static func digits(of number: Int, bias: Int) -> [UInt8] {
    var out: [UInt8] = []
    var rest = number
    var position = base
    while true {
      let threshold = min(max(position - bias, lowestThreshold), highestThreshold)
      if rest < threshold { return out + [digit(rest)] }
      out.append(digit(threshold + (rest - threshold) % (base - threshold)))
      rest = (rest - threshold) / (base - threshold)
      position += base
    }
  }

  private static func digit(_ value: Int) -> UInt8 {
    UInt8(truncatingIfNeeded: value < 26 ? value + 0x61 : value - 26 + 0x30)
  }

  private static func adapted(_ delta: Int, isFirst: Bool, count: Int) -> Int {
    var delta = isFirst ? delta / 700 : delta / 2
    delta += delta / count
    var steps = 0
    while delta > (base - lowestThreshold) * highestThreshold / 2 {
      delta /= base - lowestThreshold
      steps += base
    }
    return steps + (base - lowestThreshold + 1) * delta / (delta + 38)
  }
}
