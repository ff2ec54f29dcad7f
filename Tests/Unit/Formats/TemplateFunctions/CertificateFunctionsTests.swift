import Cryptography
import GoTemplate
import Primitives
import SecretMemory
import Testing

@testable import TemplateFunctions

@Suite struct CertificateFunctionsTests {
  /// A root, an authority below it, and a server's certificate.
  private static let chain =
    #"{{ $root := genCA "root" 10 }}"#
    + #"{{ $leaf := genSignedCert "shop" (list "10.0.0.1" "2001:db8::1") (list "shop.example.com") 5 $root }}"#

  @Test func chainsAreSplit() throws {
    let text =
      Self.chain + "{{ $all := print $leaf.Key $leaf.Cert $root.Cert }}"
      + #"{{ eq ($all | filterPEM "CERTIFICATE") (print $leaf.Cert $root.Cert) }} "#
      + #"{{ eq ($all | filterPEM "RSA PRIVATE KEY") $leaf.Key }} "#
      + #"{{ eq ($all | filterPEM "CERTIFICATE" | filterCertChain "leaf") $leaf.Cert }} "#
      + #"{{ eq ($all | filterPEM "CERTIFICATE" | filterCertChain "root") $root.Cert }} "#
      + #"[{{ $all | filterPEM "CERTIFICATE" | filterCertChain "intermediate" }}] "#
      + #"{{ $leaf.Cert | certSANs | join "," }}"#
    #expect(try render(text).hasSuffix("true true true true [] shop.example.com,10.0.0.1,2001:db8::1"))
  }

  @Test func archivesOpenAgain() throws {
    let text =
      Self.chain + #"{{ $archive := fullPemToPkcs12Pass (print $leaf.Cert $root.Cert) $leaf.Key "pw" | b64dec }}"#
      + #"{{ eq (pkcs12certPass "pw" $archive) (print $leaf.Cert $root.Cert) }} "#
      + #"{{ pkcs12keyPass "pw" $archive | trunc 27 }} "#
      + #"{{ eq (pemToPkcs12 $leaf.Cert $leaf.Key | b64dec | pkcs12cert) $leaf.Cert }} "#
      + #"{{ pemTruststoreToPKCS12 $root.Cert | b64dec | len | lt 500 }}"#
    #expect(try render(text).hasSuffix("true -----BEGIN PRIVATE KEY----- true true"))
    #expect(throws: TemplateError.self) { try render(#"{{ pkcs12cert "no archive" }}"#) }
  }

  @Test func encryptedTextsOpen() throws {
    let key = try AsymmetricKey.generate(.rsa(bits: 2048))
    let secret = try key.encrypt(SecretBytes(copying: "hunter2".utf8), .oaep(.sha1))
    let pem = PEM.encode("PRIVATE KEY", try key.pkcs8().withBytes { Array($0) })
    let data: StringMap<TemplateValue> = ["key": .string(pem), "secret": .string(ByteString(secret))]
    #expect(try render(#"{{ .key | rsaDecrypt "RSA-OAEP" "SHA1" .secret }}"#, data) == "hunter2")
    #expect(throws: TemplateError.self) { try render(#"{{ .key | rsaDecrypt "RSA-OAEP" "SHA256" .secret }}"#, data) }
  }

  /// The key of RFC 8037, appendix A.1.
  @Test func jsonWebKeysBecomePEM() throws {
    let jwk = """
      {"kty":"OKP","crv":"Ed25519","d":"nWGxne_9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A",\
      "x":"11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"}
      """
    let data: StringMap<TemplateValue> = ["jwk": .string(jwk)]
    let publicKey = try render("{{ jwkPublicKeyPem .jwk }}", data)
    #expect(
      publicKey == """
        -----BEGIN PUBLIC KEY-----
        MCowBQYDK2VwAyEA11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo=
        -----END PUBLIC KEY-----

        """)
    #expect(try render("{{ jwkPrivateKeyPem .jwk }}", data).hasPrefix("-----BEGIN PRIVATE KEY-----\n"))
  }

  @Test func yamlAndHexadecimal() throws {
    #expect(try render(#"{{ toYaml (dict "b" 1 "a" (list "x" "on")) }}"#) == "a:\n- x\n- \"on\"\nb: 1")
    #expect(try render(#"{{ (fromYaml "a: {b: 5}").a.b }} {{ hexdec "6162" }}"#) == "5 ab")
    #expect(try render(#"{{ htpasswd "u" "p" "sha" }}"#) == "u:{SHA}UWuXg/ylF+7L0dBk2i0WUxCxl1k=")
  }

  /// An empty result would replace a working certificate.
  @Test(arguments: [
    #"{{ $pem | b64enc | filterPEM "CERTIFICATE" }}"#, #"{{ $pem | trunc 200 | filterPEM "CERTIFICATE" }}"#,
    #"{{ print $pem "more" | filterPEM "PRIVATE KEY" }}"#, #"{{ filterCertChain "leaf" "" }}"#, #"{{ certSANs "" }}"#,
    #"{{ print $pem (genCAWithKey "other" 1 $key).Cert | filterCertChain "leaf" }}"#,
    #"{{ print $pem (trunc 200 $pem) | pemTruststoreToPKCS12 }}"#,
    #"{{ fullPemToPkcs12 (print $pem (trunc 200 $pem)) $key }}"#,
    #"{{ buildCustomCert (b64enc $key) (b64enc $key) }}"#, #"{{ buildCustomCert (b64enc $pem) (b64enc $pem) }}"#,
  ])
  func badInputIsAnError(text: String) throws {
    let start = #"{{ $key := genPrivateKey "ecdsa" }}{{ $pem := (genCAWithKey "root" 1 $key).Cert }}"#
    let valid = #"{{ $_ := buildCustomCert (b64enc $pem) (b64enc $key) }}{{ $_ := fullPemToPkcs12 $pem $key }}"#
    #expect(try render(start + valid + #"{{ $pem | filterPEM "PRIVATE KEY" }}{{ filterPEM "A" "" }}"#) == "")
    #expect(throws: TemplateError.self) { try render(start + text) }
  }

  @Test func theTypeOfABlockHasAnyLetterCase() throws {
    #expect(try render(#"{{ $key := genPrivateKey "ed25519" }}{{ eq $key (filterPEM "private key" $key) }}"#) == "true")
  }

  /// From `openssl pkcs12 -export -legacy -nokeys`, with keys of 40 and 128 bits.
  @Test(arguments: [
    """
    MIICHAIBAzCCAeIGCSqGSIb3DQEHAaCCAdMEggHPMIIByzCCAccGCSqGSIb3DQEHBqCCAbgwggG0AgEAMIIBrQYJKoZIhvcNAQcBMBwGCiqGSIb3\
    DQEMAQYwDgQInVGy9vbafWACAggAgIIBgODCVWQEZEsUFe8E/kO4JRACW+S6hcpbHGiq4EP21sD7UkXHyvtuk2EhMQXbAjsWKZdMLUxOtocq7tVY\
    Hu504yWZrBjej58SBIwQ4ZYp4opbvathDPJVfPZSrDIYpbE0JTwz4rmEUmRDwiFgbfV97WHYWYedx3D+G2krRUkWxZzc+tyNiGOsv4KaY06z1+9b\
    8cgOkLFd4DW65WG+bvp+B2x+11wlA2W2WMH44u7IlWMrx02m3ROQk4stAF8vqX8wHPlbnasq0IvOy40ua2khwIj3ezYgp2hwX77Yg4dr9lR1ycUE\
    7arE5xIqhZbPUsxov+KlMyEtshw/FePYi5HjKs6I64/ZTCqBlGVk0NnTsDXFegLHiW91GHee7NXyUXd2O+GnKxQWDwG50H+4xVs+hdF5yUpMY/NW\
    NVw6kLAA4X/FlZNqE5ePav7VffgJlDvdmuDhBGywGUfpOwTOrEwPF2Kb32v6fdyLB5RP1/pG/X9/BAnUDc3o52t/2rcZPn9OQjAxMCEwCQYFKw4D\
    AhoFAAQU9XaCfkAZkkeJLSeYEOT44lPEldsECDn+xmTUVsnNAgIIAA==
    """,
    """
    MIICHAIBAzCCAeIGCSqGSIb3DQEHAaCCAdMEggHPMIIByzCCAccGCSqGSIb3DQEHBqCCAbgwggG0AgEAMIIBrQYJKoZIhvcNAQcBMBwGCiqGSIb3\
    DQEMAQUwDgQIO95oaBlLcGACAggAgIIBgPJcj5/WO2qerp2zyT3clTEt2SVGQmDFJoq86lg5KNVrhBKP/7c3Q3jfw2jHchHKtPf5yuxSEXuQq25s\
    REayriURX1kvqTQW/83S2IBOluqUBmxqDXZTTUs8jbyJv8fJt+Bp2IwNR6xR8RLwwImLxFtv7EOw7yii/NBEsXXnMvP9GktzECvY7PYAAhlFIZfa\
    rXTL6EiK9y8S0FeJFgzBsFNqEakzGRlNdjNED/608lJ1HP7B63xJLzhfnyxsKoCu3g0ym7sXGosKVqkCUdLNAZqiZpg1jSw0UKvULR5BZOkn/J7X\
    TP8HPfMAGBbnGfxy7MJwKLIekJLnfOodMuTu+TidIxE8jfehiSGQ2Dg9fu7tDe2kkFaGn8hJ8XulbuPTPBDqQf8yY7HTh8qHaEflcXBWoXTD6wdc\
    VWPWSu6f3APLqGuqhhipvv+VVgK/TQPelQXJ1Mag4CjAgs96BgKWAej1M36JYpI4+s84z6HQTz0sUVbzzlMD2gY3YQ0zB7BGDzAxMCEwCQYFKw4D\
    AhoFAAQUfyf2w/sUIMsI78PabyN2sSO7zBMECM4mdyDDvev/AgIIAA==
    """,
  ])
  func archivesWithRC2Open(archive: String) throws {
    let text = #"{{ .archive | b64dec | pkcs12certPass "pw" | certSANs }}"#
    #expect(try render(text, ["archive": .string(archive)]) == "[old.example.com]")
  }
}
