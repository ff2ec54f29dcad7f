internal import Primitives

/// Watches the beginning of a streamed response. It keeps the page of a proxy from the stream's reader, and warns if a
/// proxy holds the stream back.
package final class StreamStart: Sendable {
  private enum State { case silent, warned, begun, page }

  private static let longestSilence: TimeSpan = .seconds(10)

  private let state: Locked<State> = Locked(.silent)
  private let warn: (@Sendable (String) -> Void)?

  package init(warn: (@Sendable (String) -> Void)?) { self.warn = warn }

  var isPage: Bool { state.withLock { $0 == .page } }

  /// Notes the next bytes of the stream, and returns whether its reader may get them.
  package func admits(_ bytes: ArraySlice<UInt8>) -> Bool {
    state.withLock { state in
      if state == .silent || state == .warned { state = bytes.beginsLikePage ? .page : .begun }
      return state == .begun
    }
  }

  /// Adds the warning to a request's `isObsolete`, which the HTTP client calls regularly.
  package func watching(_ isObsolete: (@Sendable () -> Bool)?) -> (@Sendable () -> Bool)? {
    guard let warn else { return isObsolete }
    let end = Deadline(after: Self.longestSilence)
    return { [state] in
      let isOverdue = state.withLock { state in
        guard state == .silent, end.hasPassed else { return false }
        state = .warned
        return true
      }
      if isOverdue { warn("the stream has not begun; a proxy before the server may be buffering it") }
      return isObsolete?() ?? false
    }
  }
}

extension ArraySlice<UInt8> {
  /// Whether these bytes begin like HTML or XML, as no response of the API does.
  var beginsLikePage: Bool { first { $0 > 0x20 } == UInt8(ascii: "<") }
}
