import Glibc
import Primitives
import SecretMemory

@testable import PKCS11Seal

/// Tokens of SoftHSM, an HSM in software, in a temporary folder.
enum SoftHSM {
  static let library = "/usr/lib/softhsm/libsofthsm2.so"
  static let pin = SecretBytes(copying: Array("1234".utf8))

  /// The library reads its configuration once, when it is loaded.
  private static let folder: String = {
    var template = Array("/tmp/coffer-softhsm.XXXXXX".utf8CString)
    guard mkdtemp(&template) != nil else { return "" }
    let folder = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
    let commands =
      "mkdir \(folder)/tokens; printf 'directories.tokendir = \(folder)/tokens\\nlog.level = ERROR\\n' > \(folder)/conf;"
      + " export SOFTHSM2_CONF=\(folder)/conf;"
      + " for label in one two; do softhsm2-util --init-token --free --label $label --so-pin 12345678 --pin 1234; done;"
      + " openssl genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out \(folder)/rsa.pem;"
      + " softhsm2-util --import \(folder)/rsa.pem --token one --label pair --id 0a --pin 1234"
    setenv("SOFTHSM2_CONF", folder + "/conf", 1)
    removedAtExit = strdup("rm -rf " + folder)
    atexit { if let command = removedAtExit { system(command) } }
    return system("{ \(commands); } > /dev/null 2>&1") == 0 ? folder : ""
  }()

  /// Adds a token after the library was loaded.
  static func addToken(_ label: String) {
    system("softhsm2-util --init-token --free --label \(label) --so-pin 12345678 --pin 1234 > /dev/null 2>&1")
  }

  nonisolated(unsafe) private static var removedAtExit: UnsafeMutablePointer<CChar>?

  static func configuration(token: String = "one", key: String) -> PKCS11Seal.Configuration {
    precondition(!folder.isEmpty, "cannot prepare SoftHSM: is softhsm2 installed?")
    var configuration = PKCS11Seal.Configuration(library: library, pin: pin)
    configuration.tokenLabel = token
    configuration.keyLabel = key
    return configuration
  }
}
