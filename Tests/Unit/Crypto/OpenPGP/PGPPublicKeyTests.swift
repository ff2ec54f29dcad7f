import GnuPGFixture
import Primitives
import ProgramFixture
import SecretMemory
import Testing

@testable import OpenPGP

private let secret = SecretBytes(copying: Array("a secret".utf8))

@Suite struct PGPPublicKeyTests {
  @Test(.enabled(if: isInstalled("gpg-agent"), "gpg-agent is missing"), arguments: ["default", "future-default"])
  func gnuPGDecryptsTheMessage(algorithm: String) throws {
    let gnuPG = GnuPG()
    let key = try PGPPublicKey(base64: try gnuPG.makeKey("ann@example.com", algorithm: algorithm))
    let message = try key.encrypt(secret)
    #expect(try gnuPG.decrypt(message) == "a secret")
    let listing = String(decoding: try gnuPG.run("gpg --batch --with-colons --list-keys"), as: UTF8.self)
    #expect(key.fingerprint.count == 40)
    #expect(listing.contains("fpr:::::::::\(key.fingerprint.uppercased()):"))
  }

  @Test(.enabled(if: isInstalled("gpg-agent"), "gpg-agent is missing"))
  func keysThatCannotEncryptAreRefused() throws {
    let gnuPG = GnuPG()
    try gnuPG.run("gpg --batch --passphrase '' --quick-generate-key signer@example.com ed25519 sign never")
    let signer = try gnuPG.export("signer@example.com")
    #expect(throws: PGPError("it has no valid key for encryption")) { try PGPPublicKey(base64: signer) }

    let old = "gpg --faked-system-time 20200101T000000 --batch --passphrase ''"
    try gnuPG.run("\(old) --quick-generate-key old@example.com future-default default 1d")
    let expired = try gnuPG.export("old@example.com")
    #expect(throws: PGPError("the key is expired")) { try PGPPublicKey(base64: expired) }

    _ = try gnuPG.makeKey("lost@example.com")
    try gnuPG.run(
      "sed 's/^:---/---/' \"$GNUPGHOME\"/openpgp-revocs.d/$(gpg --with-colons --list-keys lost@example.com | sed -n '/^fpr/{s/.*:\\(.*\\):/\\1/p;q}').rev | gpg --batch --import"
    )
    let revoked = try gnuPG.export("lost@example.com")
    #expect(throws: PGPError("the key is revoked")) { try PGPPublicKey(base64: revoked) }

    let everybody = Base64.encode(try gnuPG.run("gpg --batch --export"))
    let severalKeys = PGPError("it contains several keys: export only the key of one person")
    #expect(throws: severalKeys) { try PGPPublicKey(base64: everybody) }

    let privateKey = Base64.encode(try gnuPG.run("gpg --batch --export-secret-keys lost@example.com"))
    let warning = "this is a private key; pass the public key, and replace this one if others have seen it"
    #expect(throws: PGPError(warning)) { try PGPPublicKey(base64: privateKey) }
  }

  @Test(arguments: [
    ("", "it is not an OpenPGP public key"),
    ("aGVsbG8=", "it is not an OpenPGP public key"),
    ("a?", "illegal base64 data at input byte 1"),
    ("/etc/ann.asc", "illegal base64 data at input byte 8"),
    ("keybase:ann", "keys from keybase.io are not supported; export the public key and pass it in base64"),
    ("-----BEGIN PGP PUBLIC KEY BLOCK-----", "pass the binary key in base64, without the lines of the armor"),
  ])
  func otherTextsAreRefused(text: String, message: String) {
    #expect(throws: PGPError(message)) { try PGPPublicKey(base64: text) }
  }

  @Test(.enabled(if: isInstalled("gpg-agent"), "gpg-agent is missing"))
  func damagedKeysNeverCrash() throws {
    let key = try Base64.decode(try GnuPG().makeKey("ann@example.com"))
    let random = RandomSource.seeded(28)
    func number(below limit: Int) -> Int {
      var bytes = [UInt8](repeating: 0, count: 4)
      bytes.withUnsafeMutableBytes(random.fill)
      return Int(bytes.withUnsafeBytes { $0.load(as: UInt32.self) }) % limit
    }
    var refused = 0
    for _ in 0..<300 {
      var damaged = key
      for _ in 0...number(below: 4) { damaged[number(below: damaged.count)] = UInt8(number(below: 256)) }
      if number(below: 3) == 0 { damaged.removeLast(number(below: damaged.count)) }
      if (try? PGPPublicKey(base64: Base64.encode(damaged))) == nil { refused += 1 }
    }
    #expect(refused > 200)
  }
}
