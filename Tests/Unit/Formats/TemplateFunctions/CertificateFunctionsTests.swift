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
}
