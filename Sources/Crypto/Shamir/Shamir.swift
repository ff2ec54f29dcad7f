package import Primitives
package import SecretMemory

/// Why a secret could not be split or combined. Contains no values.
package enum ShamirError: Error, Sendable, Equatable {
  /// The secret is empty.
  case emptySecret
  /// More than 255 shares, fewer shares than the threshold, or a threshold below 2 with several shares.
  case shareCount
  /// No shares were given.
  case noShares
  /// The shares are too short, have different lengths, or one is for the point 0, where the secret is.
  case malformedShares
  /// Two shares are for the same point.
  case repeatedShare
}

/// Shamir's secret sharing ("How to share a secret", 1979) over GF(2^8), byte by byte.
///
/// A share contains the values of the polynomials at a point from 1 to 255, followed by that point. A single share is
/// the secret itself.
package enum Shamir {
  package static func split(
    _ secret: SecretBytes, shares: Int, threshold: Int, random: RandomSource
  ) throws(ShamirError) -> [SecretBytes] {
    guard secret.count > 0 else { throw .emptySecret }
    if shares == 1 && threshold == 1 { return [secret] }
    guard (2...255).contains(shares), (2...shares).contains(threshold) else { throw .shareCount }
    // The coefficients of x, x² and so on, for each byte of the secret. All are random, so the highest can be zero.
    let degree = threshold - 1
    let coefficients = SecretBytes(count: secret.count * degree, fill: random.fill)
    return points(shares, random: random).map { point in
      SecretBytes(count: secret.count + 1) { share in
        secret.withBytes { secret in
          coefficients.withBytes { coefficients in
            for index in 0..<secret.count {
              var value = FieldElement(0)
              for power in stride(from: degree - 1, through: 0, by: -1) {
                value = (value + FieldElement(coefficients[index * degree + power])) * FieldElement(point)
              }
              share[index] = (value + FieldElement(secret[index])).bits
            }
          }
        }
        share[secret.count] = point
      }
    }
  }

  /// Combines shares. If there are too few or wrong ones, the result is a wrong secret, and no error.
  package static func combine(_ shares: [SecretBytes]) throws(ShamirError) -> SecretBytes {
    guard let first = shares.first else { throw .noShares }
    if shares.count == 1 { return first }
    guard first.count >= 2, shares.allSatisfy({ $0.count == first.count }) else { throw .malformedShares }
    let points = shares.map { share in share.withBytes { FieldElement($0.last ?? 0) } }
    guard !points.contains(FieldElement(0)) else { throw .malformedShares }
    guard Set(points.map(\.bits)).count == points.count else { throw .repeatedShare }
    return SecretBytes(count: first.count - 1) { interpolate(shares, points, index: FieldElement(0), into: $0) }
  }

  /// All 255 shares of the secret, computed from as many shares as the threshold.
  package static func allShares(like shares: [SecretBytes]) throws(ShamirError) -> [SecretBytes] {
    // Also validates the shares.
    let secret = try combine(shares)
    if shares.count == 1 { return [secret] }
    let points = shares.map { share in share.withBytes { FieldElement($0.last ?? 0) } }
    return (UInt8(1)...255).map { point in
      SecretBytes(count: secret.count + 1) { share in
        interpolate(shares, points, index: FieldElement(point), into: share)
        share[secret.count] = point
      }
    }
  }

  /// Writes the values of the polynomials at `target` to `out`.
  private static func interpolate(
    _ shares: [SecretBytes], _ points: [FieldElement], index target: FieldElement,
    into out: UnsafeMutableRawBufferPointer
  ) {
    // The weights of Lagrange interpolation.
    let weights = points.map { point in
      points.reduce(FieldElement(1)) { weight, other in
        other == point ? weight : weight * (other + target) * (other + point).inverse
      }
    }
    for index in out.indices { out[index] = 0 }
    for (share, weight) in zip(shares, weights) {
      share.withBytes { share in
        for index in 0..<min(out.count, share.count - 1) { out[index] ^= (FieldElement(share[index]) * weight).bits }
      }
    }
  }

  /// Distinct points in random order, so a share does not reveal its position in the list.
  private static func points(_ count: Int, random: RandomSource) -> ArraySlice<UInt8> {
    var points = [UInt8](1...255)
    for i in 0..<count {
      points.swapAt(i, i + Int(random.below(UInt64(points.count - i))))
    }
    return points[..<count]
  }
}
