import CertificateFixture
import Cryptography
import Primitives
import Testing
import X509

/// A message in the form in which AWS signs the identity documents of machines: BER, with DSA and SHA-1.
private enum Sample {
  static let content =
    #"{"accountId":"123456789012","imageId":"ami-1","instanceId":"i-1","pendingTime":"2023-11-01T00:00:00Z","#
    + #""region":"eu-central-1"}"#

  static let message = """
    MIAGCSqGSIb3DQEHAqCAMIACAQExCzAJBgUrDgMCGgUAMIAGCSqGSIb3DQEHAaCAJIAEfnsiYWNj
    b3VudElkIjoiMTIzNDU2Nzg5MDEyIiwiaW1hZ2VJZCI6ImFtaS0xIiwiaW5zdGFuY2VJZCI6Imkt
    MSIsInBlbmRpbmdUaW1lIjoiMjAyMy0xMS0wMVQwMDowMDowMFoiLCJyZWdpb24iOiJldS1jZW50
    cmFsLTEifQAAAAAAADGCAW8wggFrAgEBMDUwHTENMAsGA1UECgwEVGVzdDEMMAoGA1UEAwwDZHNh
    AhRD+zrs6WLuVop4ZPrscNcg6J6L/zAJBgUrDgMCGgUAoIHYMBgGCSqGSIb3DQEJAzELBgkqhkiG
    9w0BBwEwHAYJKoZIhvcNAQkFMQ8XDTI2MTIyNDExNTg0NVowIwYJKoZIhvcNAQkEMRYEFBJT6ZZl
    TEhyoi4XNqXHe0gsJaY4MHkGCSqGSIb3DQEJDzFsMGowCwYJYIZIAWUDBAEqMAsGCWCGSAFlAwQB
    FjALBglghkgBZQMEAQIwCgYIKoZIhvcNAwcwDgYIKoZIhvcNAwICAgCAMA0GCCqGSIb3DQMCAgFA
    MAcGBSsOAwIHMA0GCCqGSIb3DQMCAgEoMAkGByqGSM44BAMEPjA8Ahx6xRPwFVZsgJbGX6ZRonoI
    FrNi3FDUgfKEE6daAhxtjYuA8wLSfseVxwjJxcKe94l1f0svUfkEQGzPAAAAAAAA
    """

  static let certificate = """
    -----BEGIN CERTIFICATE-----
    MIIC7jCCAp6gAwIBAgIUQ/s67Oli7laKeGT67HDXIOiei/8wCQYHKoZIzjgEAzAd
    MQ0wCwYDVQQKDARUZXN0MQwwCgYDVQQDDANkc2EwIBcNMjYxMjI0MTE1ODQ1WhgP
    MjEyNjExMzAxMTU4NDVaMB0xDTALBgNVBAoMBFRlc3QxDDAKBgNVBAMMA2RzYTCC
    Ab8wggEzBgcqhkjOOAQBMIIBJgKBgQD1o+oE3xd9yqO5AS2NYdJ3pcDcIZHgUbjk
    eyruhv2XwYWRW2KzvuOFMJdRKwP2AGrRoJnqc2eIsmQeP4iqGRdpbFDUy+CUlkP3
    iguT90tOd7pYCyR5ne+0h8pmwojZ+5mC+7LS484Q+4E5/u+BGKjoj6BLSDzNBOi/
    EgVESYGJEwIdAK2Jhocl8zIDaLIgO4601SfCylfmbeo6MKXl1VUCgYAd6qCvWSkj
    h+Z7kkfImdG0mMnK/S8ZjPVLHJElf5kQDCjPI2ievuZXVqjfZAJxNCYB9BAnpClw
    rWELxL1fcELL/CJ2zTHNFEQENaRcTcZ8c4cYk5eppH+hPawhxH/TqSRCkTDFkRvc
    ltCFV2Xdxq7e5qzOgoHgoSstZdQceUGBcAOBhQACgYEAvBoaLyzWl43boreUgBAp
    PzVQAnCM2ohQUcq70TcDGlUPOBSCa19JEI4dz7nGI/OTc5aiizhsm5mCgLgl7AA2
    +1edawJFBhKLPGGdvh5UCKi8m3SqGrWNL4zk+fV2rhdP8157ubL1WYKrSMQh7GC9
    xJWTmi91rbH+9PwA/kwyrOyjUzBRMB0GA1UdDgQWBBS+4xJerUDDwVOm8YT2JdNu
    noiNOjAfBgNVHSMEGDAWgBS+4xJerUDDwVOm8YT2JdNunoiNOjAPBgNVHRMBAf8E
    BTADAQH/MAkGByqGSM44BAMDPwAwPAIcR0HC+XcB/RVEHyQ0yXdT0vkd+vRP0gFQ
    RMeHzgIcEUV/jDeUycJPT3AXIoXy5Z6mxqcoTLr082SpxQ==
    -----END CERTIFICATE-----
    """
}

@Suite struct SignedMessageTests {
  private func certificates(_ pem: String) throws -> [Certificate] { try Certificate.all(pem: pem) }

  @Test func contentIsReadIfTheKeyHasSignedIt() throws {
    let message = try Base64.decode(Sample.message)
    let content = try SignedMessage.content(of: message, signedByOneOf: certificates(Sample.certificate))
    #expect(content.map { String(decoding: $0, as: UTF8.self) } == Sample.content)
    #expect(try SignedMessage.content(of: message, signedByOneOf: []) == nil)
  }

  @Test func otherSignersDoNotCount() throws {
    let folder = CertificateFolder()
    // The same name and serial number.
    for name in ["known", "evil"] { try folder.issue(name, "/CN=aws", key: "rsa:2048") }
    try folder.write("document", "x")
    try folder.run(
      "openssl smime -sign -binary -nodetach -signer evil.pem -inkey evil.key -in document -outform DER -out m")
    let message = try folder.bytes("m")
    #expect(try SignedMessage.content(of: message, signedByOneOf: certificates(folder.text("known.pem"))) == nil)
    #expect(try SignedMessage.content(of: message, signedByOneOf: certificates(folder.text("evil.pem"))) == [0x78])
  }

  @Test func changedBytesNeverGiveOtherContent() throws {
    let (random, message) = (RandomSource.seeded(7), try Base64.decode(Sample.message))
    let certificates = try certificates(Sample.certificate)
    for _ in 0..<2000 {
      var changed = message
      changed[Int(random.below(UInt64(changed.count)))] = UInt8(random.below(256))
      if random.below(4) == 0 { changed.removeLast(Int(random.below(UInt64(changed.count)))) }
      guard let content = try? SignedMessage.content(of: changed, signedByOneOf: certificates) else { continue }
      #expect(String(decoding: content, as: UTF8.self) == Sample.content)
    }
  }
}
