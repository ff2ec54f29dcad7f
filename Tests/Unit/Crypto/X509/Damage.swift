import Primitives

extension [UInt8] {
  /// A copy with up to three other bytes, and sometimes without its end.
  func damaged(_ random: RandomSource) -> [UInt8] {
    var changed = self
    for _ in 0...random.below(3) { changed[Int(random.below(UInt64(count)))] = random.bytes(1)[0] }
    if random.below(6) == 0 { changed.removeLast(Int(random.below(UInt64(count)))) }
    return changed
  }
}
