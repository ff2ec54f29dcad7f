internal import CommandFramework
internal import JSONText
internal import Primitives

/// Files that the program SOPS has encrypted. Names are readable in them, and values are not.
enum SOPSFile {
  /// SOPS asks a KMS or a person for the key.
  private static let limit = TimeSpan.minutes(2)

  /// Whether the file has metadata of SOPS: the member `sops`, or in a `.env` file variables like `sops_version`.
  static func isEncrypted(_ values: JSONObject) -> Bool {
    values["sops"]?.objectValue != nil || values.names.contains { $0.hasPrefix("sops_") }
  }

  /// Returns the values from the program `sops` of the user, which knows where the keys are.
  /// - Parameter type: `env`, `json` or `yaml`.
  static func decrypt(
    _ bytes: [UInt8], type: String, _ environment: CommandEnvironment
  ) throws(UnreadableImport) -> JSONObject {
    let isVariables = type == "env"
    let words = [
      "sops", "--decrypt", "--input-type", isVariables ? "dotenv" : type, "--output-type",
      isVariables ? "dotenv" : "json", "/dev/stdin",
    ]
    let output: [UInt8]
    do throws(FileError) { output = try environment.runFilter(words, bytes, limit).get() } catch {
      if error.isNotFound {
        throw UnreadableImport("it is encrypted by SOPS. Install the program sops to decrypt it")
      }
      throw UnreadableImport("it is encrypted by SOPS, which refused to decrypt it: \(error)")
    }
    do {
      if isVariables { return try EnvironmentFile.parse(try InputText.read(output)) }
      if let values = try JSONParser.parse(output, limits: .unlimited).objectValue { return values }
    } catch { throw UnreadableImport("the output of sops cannot be read: \(error)") }
    throw UnreadableImport("the output of sops is not an object")
  }
}
