internal import Glibc
internal import Primitives

enum ConfigurationPath {
  static func exists(_ path: String) -> Bool {
    var status = stat()
    return stat(path, &status) == 0
  }
}
