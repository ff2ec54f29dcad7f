package import JSONText
internal import Primitives

/// Decodes the data of files and of standard input.
package enum TextFile {
  package static func text(_ bytes: [UInt8]) throws(FileError) -> String {
    do { return try InputText.read(bytes) } catch { throw FileError(error.description) }
  }

  package static func hcl(_ bytes: [UInt8]) throws(FileError) -> String {
    do { return try InputText.readHCL(bytes) } catch { throw FileError(error.description) }
  }

  package static func json(_ bytes: [UInt8]) throws(FileError) -> JSONValue {
    do throws(JSONError) { return try JSONParser.parse(bytes, limits: .unlimited) } catch {
      throw FileError(error.description)
    }
  }
}
