import HTTPClientAPI
import Primitives
import SecretMemory
import Testing

@testable import AWSSignature

/// The examples that AWS publishes with the definition of Signature Version 4.
@Suite struct RequestSignerTests {
  private func signature(
    _ request: OutboundRequest, _ service: String, id: String, secret: String, at time: String
  ) throws -> String {
    let keys = AWSKeys(accessKeyID: id, secretKey: SecretBytes(copying: secret.utf8))
    let signed = try RequestSigner(region: "us-east-1", service: service).sign(
      request, with: keys, at: try #require(Timestamp(rfc3339: time)))
    let authorization = try #require(signed.headers.last { $0.name == "Authorization" }).value
    return String(authorization.suffix(64))
  }

  private func general(_ request: OutboundRequest, _ service: String = "service") throws -> String {
    try signature(
      request, service, id: "AKIDEXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY",
      at: "2015-08-30T12:36:00Z")
  }

  private func storage(_ request: OutboundRequest) throws -> String {
    try signature(
      request, "s3", id: "AKIAIOSFODNN7EXAMPLE", secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY",
      at: "2013-05-24T00:00:00Z")
  }

  @Test func plainRequest() throws {
    #expect(
      try general(OutboundRequest("GET", "https://example.amazonaws.com/"))
        == "5fa00fa31553b73ebf1942676e86291e8372ff2a2260956d9b8aae1d763fbf31")
  }

  @Test func requestWithQueryAndContentType() throws {
    let request = OutboundRequest(
      "GET", "https://iam.amazonaws.com:443/?Version=2010-05-08&Action=ListUsers",
      headers: [("Content-Type", "application/x-www-form-urlencoded;  charset=utf-8")])
    #expect(try general(request, "iam") == "5d672d79c15b13162d9279b0855cfba6789a8edb4c82c400e06b5924a6f2b5d7")
  }

  @Test func storageRequests() throws {
    let bucket = "https://examplebucket.s3.amazonaws.com"
    #expect(
      try storage(OutboundRequest("GET", bucket + "/test.txt", headers: [("Range", "bytes=0-9")]))
        == "f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41")
    let upload = OutboundRequest(
      "PUT", bucket + "/test%24file.text",
      headers: [("Date", "Fri, 24 May 2013 00:00:00 GMT"), ("x-amz-storage-class", "REDUCED_REDUNDANCY")],
      body: Array("Welcome to Amazon S3.".utf8))
    #expect(try storage(upload) == "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd")
    #expect(
      try storage(OutboundRequest("GET", bucket + "/?lifecycle"))
        == "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543")
    #expect(
      try storage(OutboundRequest("GET", bucket + "/?prefix=J&max-keys=2"))
        == "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7")
  }

  @Test func sessionTokenIsSigned() throws {
    let keys = AWSKeys(accessKeyID: "A", secretKey: SecretBytes(copying: "s".utf8), sessionToken: "t")
    let signed = try RequestSigner(region: "r", service: "kms").sign(
      OutboundRequest("POST", "http://127.0.0.1:1/"), with: keys, at: Timestamp(seconds: 0))
    #expect(signed.headers.contains { $0.name == "X-Amz-Security-Token" && $0.value == "t" })
    #expect(signed.headers.last?.value.contains("host;x-amz-date;x-amz-security-token,") == true)
  }

  @Test func refusesWhatIsNoURL() {
    let keys = AWSKeys(accessKeyID: "A", secretKey: SecretBytes(copying: "s".utf8))
    for url in ["", "example.com", "ftp://example.com", "https://", "https:///path"] {
      #expect(throws: HTTPClientError.self) {
        try RequestSigner(region: "r", service: "kms").sign(
          OutboundRequest("GET", url), with: keys, at: Timestamp(seconds: 0))
      }
    }
  }
}
