internal import Files
internal import Primitives

/// A file that says that another node has removed this one from its cluster. The node must not use its data any more,
/// also after a restart.
enum RemovalMarker {
  struct Failure: Error, CustomStringConvertible {
    let description: String
    fileprivate init(_ cause: FileFailure) { description = "\(cause.path): \(cause.reason)" }
  }

  private static func path(_ folder: String) -> String { folder + "/removed" }

  static func exists(in folder: String) -> Bool { File.exists(path(folder)) }

  static func write(to folder: String) throws(Failure) {
    do throws(FileFailure) { try File.write([], to: path(folder)) } catch { throw Failure(error) }
  }

  static func makeFolder(_ folder: String) throws(Failure) {
    do throws(FileFailure) { try Folder.create(folder) } catch { throw Failure(error) }
  }
}
