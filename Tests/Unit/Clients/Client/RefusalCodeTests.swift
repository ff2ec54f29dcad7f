import Client
import HTTPClientAPI
import Testing

@Test func classifiesRefusals() {
  let cases: [(Int, String, RefusalCode?)] = [
    (404, #"{"errors":["1 error occurred: unsupported path"]}"#, .unsupportedPath),
    (400, #"{"errors":["unsupported path"]}"#, nil),
    (404, "", .nothingToPatch),
    (404, #"{"errors":[]}"#, nil),
    (400, #"{"errors":["slow_down"]}"#, .slowDown),
    (403, #"{"errors":["permission denied"]}"#, nil),
  ]
  for (status, body, code) in cases {
    let response = OutboundResponse(status: status, body: Array(body.utf8))
    let error = ResponseError(response, method: "PUT", url: "https://server.test/v1/extensions", namespace: "")
    #expect(APIError.refused(error).code == code, "\(body)")
  }
}
