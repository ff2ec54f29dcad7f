import Cryptography
import EngineAPI
import JSONText
import Primitives
import Testing
import X509

@testable import PKIEngine

@Suite struct RevocationTests {
  let pki = MountedPKI()
  let issuer: Issuer

  init() throws { issuer = try pki.addIssuer("shop") }

  @Test func revokesBySerialNumber() throws {
    _ = try pki.issue(issuer, [0x1A, 0x2B])
    let response = try pki.write("revoke", ["serial_number": "1a-2b"])
    #expect(response.status == 200 && response.text("state") == "revoked")
    #expect(response["revocation_time"] == .int(pki.time.seconds))
    pki.step(.minutes(1))
    #expect(try pki.write("revoke", ["serial_number": "1a:2b"]) == response)
    #expect(try pki.call(.list, "certs/revoked/")["keys"] == ["1a:2b"])
    for serial in ["1a:2c", "x", "1a:"] {
      let response = try pki.write("revoke", ["serial_number": .string(serial)])
      #expect(response.status == 400 && response.error == "certificate with serial \(serial) not found.")
    }
  }

  @Test func revokesCertificatesThatWereNotStored() throws {
    let certificate = try pki.issue(issuer, [7], stores: false)
    #expect(try pki.write("revoke", ["certificate": .string(certificate.pem)]).status == 200)
    #expect(try pki.revoked(issuer) == ["7"])
    #expect(try pki.method.storedCertificate(certificate.serialNumber) == certificate)
    // Somebody else's, with the same issuer name.
    let stranger = MountedPKI()
    let other = try stranger.issue(stranger.addIssuer("shop"), [8])
    let response = try pki.write("revoke", ["certificate": .string(other.pem)])
    #expect(response.status == 400 && response.error.hasPrefix("unable to verify signature on presented cert"))
  }

  @Test func revokesForTheHolderOfTheKey() throws {
    let key = try AsymmetricKey.generate(.ecdsa(.p256))
    _ = try pki.issue(issuer, [9], key: key)
    func revoke(_ key: AsymmetricKey) throws -> Int {
      let pem = try key.pkcs8().withBytes { PEM.encode("PRIVATE KEY", Array($0)) }
      return try pki.write("revoke-with-key", ["serial_number": "09", "private_key": .string(pem)]).status
    }
    #expect(try revoke(.generate(.ecdsa(.p256))) == 400)
    #expect(try pki.write("revoke-with-key", ["serial_number": "09"]).status == 400)
    #expect(try pki.revoked(issuer).isEmpty)
    #expect(try revoke(key) == 200)
    #expect(try pki.revoked(issuer) == ["9"])
  }

  @Test func refusesItsOwnIssuerAndExpiredCertificates() throws {
    let serial = issuer.certificate.serialNumber.colonHex
    #expect(try pki.write("revoke", ["serial_number": .string(serial)]).error.hasSuffix("own CRL is not allowed"))
    _ = try pki.issue(issuer, [3], ttl: .seconds(10))
    pki.step(.seconds(10))
    let response = try pki.write("revoke", ["serial_number": "03"])
    #expect(response.warnings == ["certificate with serial 03 already expired; refusing to add to CRL"])
    #expect(try pki.revoked(issuer).isEmpty)
  }

  @Test func writesLittleForARevocation() throws {
    for number in 1...20 { _ = try pki.issue(issuer, [UInt8(number)]) }
    _ = try pki.write("revoke", ["serial_number": "01"])
    let before = try pki.storedKeys()
    _ = try pki.write("revoke", ["serial_number": "02"])
    #expect(try pki.storedKeys().count == before.count + 2)
  }

  @Test func revokesIssuers() throws {
    let first = try pki.write("issuer/shop/revoke")
    #expect(first["revoked"] == true && first["usage"] == "crl-signing,ocsp-signing,read-only")
    pki.step(.hours(1))
    #expect(try pki.write("issuer/shop/revoke")["revocation_time"] == first["revocation_time"])
    #expect(try pki.revoked(issuer).isEmpty)
    #expect(try pki.write("issuer/other/revoke").status == 400)
  }

  // MARK: CRLs

  @Test func buildsANewListAfterEachRevocation() throws {
    let empty = try #require(try pki.crl(issuer))
    #expect(empty.isSigned(by: issuer.certificate))
    #expect(try pki.crl(issuer)?.der == empty.der)
    for number in [5, 6] as [UInt8] {
      _ = try pki.issue(issuer, [number])
      _ = try pki.write("revoke", ["serial_number": .string("0\(number)")])
      #expect(try pki.revoked(issuer).count == Int(number) - 4)
    }
    #expect(try pki.read("crl/pem").raw.hasPrefix("-----BEGIN X509 CRL-----"))
    #expect(try pki.read("issuer/shop/crl").text("crl").hasSuffix("-----END X509 CRL-----\n"))
    #expect(try pki.read("issuer/other/crl").status == 400)
    #expect(try MountedPKI().read("crl").status == 204)
  }

  @Test func keepsTheListsOfIssuersApart() throws {
    let other = try pki.addIssuer("other")
    let renewed = try pki.addIssuer("again", key: try pki.method.signingKey(of: issuer))
    _ = try pki.issue(issuer, [5])
    _ = try pki.issue(other, [6])
    for serial in ["05", "06"] { _ = try pki.write("revoke", ["serial_number": .string(serial)]) }
    #expect(try pki.revoked(issuer) == ["5"])
    #expect(try pki.revoked(other) == ["6"])
    // The same key, but another name.
    #expect(try pki.revoked(renewed) == [])
  }

  @Test func mergesManyRevocations() throws {
    let count = RevocationIndex.mergeCount * 2 + 7
    for number in 0..<count {
      let certificate = try pki.issue(issuer, [1, UInt8(number >> 8), UInt8(number & 0xFF)], stores: false)
      _ = try pki.method.revoke(certificate, issuer: issuer, now: pki.time)
    }
    #expect(try pki.revoked(issuer).count == count)
    let folder = AuthorityFolder.of(issuer.certificate)
    #expect(try pki.method.storage.list(folder + "new/").count == 7)
    #expect(try pki.method.storage.list(folder + "blocks/") == ["00000001"])
    let index = RevocationIndex(storage: pki.method.storage.view(folder))
    #expect(try index.removeExpired(before: pki.time) == 0)
    #expect(try index.removeExpired(before: pki.time + .hours(2)) == count)
    pki.method.crlCache.rotate()
    #expect(try pki.revoked(issuer).isEmpty)
  }

  @Test func followsTheSettings() throws {
    _ = try pki.issue(issuer, [5])
    _ = try pki.issue(issuer, [6], ttl: .hours(200))
    #expect(
      try pki.write(
        "config/crl",
        ["auto_rebuild": true, "enable_delta": true, "delta_rebuild_interval": "10m", "expiry": "24h"]
      ).status == 200)
    #expect(try pki.revoked(issuer).isEmpty)
    #expect(try pki.revoked(issuer, isDelta: true).isEmpty)
    _ = try pki.write("revoke", ["serial_number": "05"])
    #expect(try pki.revoked(issuer, isDelta: true).isEmpty)
    pki.step(.minutes(10))
    #expect(try pki.revoked(issuer, isDelta: true) == ["5"])
    #expect(try pki.revoked(issuer).isEmpty)
    _ = try pki.write("revoke", ["serial_number": "06"])
    _ = try pki.read("crl/rotate-delta")
    #expect(try pki.revoked(issuer, isDelta: true) == ["5", "6"])
    // Half of the lifetime is the grace period here.
    pki.step(.hours(12))
    #expect(try pki.revoked(issuer) == ["5", "6"])
    #expect(try pki.revoked(issuer, isDelta: true).isEmpty)
    _ = try pki.write("config/crl", ["disable": true])
    #expect(try pki.revoked(issuer).isEmpty)
  }

  @Test func refusesInvalidSettings() throws {
    for fields: JSONObject in [
      ["expiry": "x"], ["expiry": "0s"], ["ocsp_expiry": "-1h"], ["auto_rebuild": true, "expiry": "12h"],
      ["enable_delta": true], ["unified_crl": true],
      ["auto_rebuild": true, "enable_delta": true, "delta_rebuild_interval": "72h"],
    ] {
      #expect(try pki.write("config/crl", fields).status == 400)
    }
    #expect(try pki.read("config/crl")["expiry"] == "72h")
  }

  @Test func numbersGrowOverRestarts() throws {
    let first = try #require(try pki.method.crl(of: issuer, isDelta: false, now: pki.time))
    let restarted = PKIMount(context: pki.method.context)
    let second = try #require(try restarted.crl(of: issuer, isDelta: false, now: pki.time))
    #expect(second.number == first.number + 1)
  }

  @Test func signsListsToOrder() throws {
    let response = try pki.write(
      "issuer/shop/sign-revocation-list",
      [
        "crl_number": 77, "next_update": "24h",
        "revoked_certs": [
          [
            "serial_number": "0a:0b", "revocation_time": "2026-01-02T03:04:05Z",
            "extensions": [["id": "2.5.29.21", "value": "CgEB"]],
          ]
        ],
      ])
    let crl = try CRL(pemOrDER: Array(response.text("crl").utf8))
    #expect(try crl.entries().map(\.serial.colonHex) == ["0a:0b"])
    #expect(try crl.entries().first?.extensions.map(\.type) == ["2.5.29.21"])
    #expect(crl.nextUpdate == pki.time + .hours(24))
    let second = try pki.write(
      "issuer/shop/sign-revocation-list",
      ["revoked_certs": [["serial_number": "0c", "revocation_time": "2026-01-02T03:04:05Z"]]])
    let merged = try pki.write(
      "issuer/shop/resign-crls",
      ["crls": [response["crl"] ?? nil, second["crl"] ?? nil, second["crl"] ?? nil], "format": "der"])
    let both = try CRL(der: try Base64.decode(merged.text("crl")))
    #expect(try both.serialNumbers().count == 2)
    try pki.addIssuer("other")
    #expect(
      try pki.write("issuer/other/resign-crls", ["crls": [response["crl"] ?? nil]]).error
        == "CRL index: 0 was not signed by requested issuer")
    for fields: JSONObject in [
      ["crl_number": -1], ["format": "x"], ["next_update": "0s"], ["revoked_certs": [[:]]], ["revoked_certs": "x"],
      ["revoked_certs": [["serial_number": "zz"]]], ["extensions": [["id": "2.5.29.20", "value": "AQID"]]],
    ] {
      #expect(try pki.write("issuer/shop/sign-revocation-list", fields).status == 400)
    }
  }
}
