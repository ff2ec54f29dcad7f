internal import Glibc
internal import Primitives

/// Whether the program is on PATH. A test that calls it is skipped otherwise.
package func isInstalled(_ program: String) -> Bool {
  let folders = getenv("PATH").map { String(cString: $0).split(separator: ":") } ?? []
  return folders.contains { access("\($0)/\(program)", X_OK) == 0 }
}
