internal import Primitives

/// Identifies a state of a Vault's data. It changes when the Vault runs and is unsealed.
package enum VaultPosition: Sendable, Equatable {
  /// The last entry of Raft's log.
  case log(term: UInt64, index: UInt64)
  /// Of entries in `storage "file"`. It does not say which of two states is newer.
  case digest(String)

  package init?(_ text: String) {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    if parts.count == 2, let term = UInt64(parts[0]), let index = UInt64(parts[1]) {
      self = .log(term: term, index: index)
    } else if text.utf8.count == 64, Hex.decode(text) != nil {
      self = .digest(text)
    } else {
      return nil
    }
  }

  package var text: String {
    switch self {
    case .log(let term, let index): "\(term):\(index)"
    case .digest(let text): text
    }
  }

  /// True if data with this position has changes that the other data lacks.
  package func isNewer(than other: VaultPosition) -> Bool {
    switch (self, other) {
    case (.log(let term, let index), .log(let otherTerm, let otherIndex)): (term, index) > (otherTerm, otherIndex)
    default: self != other
    }
  }
}
