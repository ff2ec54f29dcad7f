/// The folder of the project, for tests that read its files.
package enum Checkout {
  /// The absolute path of a file, from its path in the project.
  package static func path(_ relative: String) -> String {
    #filePath.split(separator: "/").dropLast(4).map { "/" + $0 }.joined() + "/" + relative
  }
}
