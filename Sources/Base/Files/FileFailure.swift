internal import Glibc
internal import Primitives

/// What the operating system refused to do with a file or folder.
package struct FileFailure: Error, Sendable, Equatable, CustomStringConvertible {
  package enum Action: String, Sendable {
    case open, create, read, write, rename, list, delete
    case find = "look for"
    case createFolder = "create the folder"
  }

  package let action: Action
  package let path: String
  /// A value of `errno`.
  package let code: Int32

  /// - Parameter code: nil for the current `errno`.
  package init(_ action: Action, _ path: String, code: Int32? = nil) {
    self.code = code ?? errno
    self.action = action
    self.path = path
  }

  package var isMissing: Bool { code == ENOENT }
  package var reason: String { SystemError.text(code) }
  package var description: String { "cannot \(action.rawValue) \(path): \(reason)" }
}
