internal import Primitives

extension Invocation {
  /// Reads standard input to its end.
  package func input() throws(CommandFailure) -> [UInt8] {
    do throws(FileError) { return try environment.readInput().get() } catch { throw .local("\(error)") }
  }

  /// A key or token on standard input, without white space around it.
  package func trimmedInput() throws(CommandFailure) -> String {
    String(decoding: try input(), as: UTF8.self).trimmingWhitespace()
  }
}
