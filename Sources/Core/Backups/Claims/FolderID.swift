internal import Kernel
internal import Primitives

/// Names a folder that a leader watches.
struct FolderID: Sendable, Hashable {
  private let name: ByteKey
  /// The schedule has left the folder before the server could take over there.
  let isFormer: Bool

  init(_ schedule: String, isFormer: Bool = false) {
    name = ByteKey(schedule)
    self.isFormer = isFormer
  }

  var schedule: String { name.string }
}
