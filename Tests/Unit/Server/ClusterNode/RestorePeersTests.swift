import HTTPClientAPI
import Kernel
import Primitives
import Testing

@testable import ClusterNode

/// Pods that say whether they have data. Others cannot be reached.
private struct Pods: HTTPClient {
  let haveData: StringMap<Bool>

  func send(_ request: OutboundRequest) throws(HTTPClientError) -> OutboundResponse {
    guard let hasData = haveData[String(request.url.dropFirst(7).prefix(3))] else {
      throw HTTPClientError(.unreachable, "")
    }
    return OutboundResponse(status: 200, body: Array(#"{"initialized":\#(hasData)}"#.utf8))
  }

  func stream(
    _ request: OutboundRequest, receive: (ArraySlice<UInt8>) -> Bool
  ) throws(HTTPClientError) -> OutboundResponse { try send(request) }
}

@Suite struct RestorePeersTests {
  private func decide(_ pod: String, areListed: Bool, _ haveData: StringMap<Bool>) -> RestorePeers.Decision {
    RestorePeers(
      configured: [], pods: areListed ? (0..<3).map { "http://v-\($0).v:8200" } : [], hostname: pod,
      statefulSet: StatefulSetPeers(hostname: pod, clusterAddress: "https://\(pod).v:8201"), apiAddress: "http://a:8200"
    ).decide(http: Pods(haveData: haveData)) { _ in }
  }

  @Test(arguments: [true, false]) func onlyTheFirstPodOfAnEmptyClusterRestores(areListed: Bool) {
    #expect(decide("v-0", areListed: areListed, ["v-1": false, "v-2": false]) == .restore)
    #expect(decide("v-1", areListed: areListed, ["v-0": false, "v-2": false]) == .join("only the pod v-0 restores"))
    #expect(decide("v-0", areListed: areListed, ["v-2": true]) == .join("http://v-2.v:8200 has data"))
  }

  @Test func aListedPodMustAnswer() {
    #expect(decide("v-0", areListed: true, ["v-1": false]) == .unknown(["http://v-2.v:8200"]))
    #expect(decide("v-0", areListed: false, ["v-1": false]) == .restore)
  }

  @Test func aMachineJoinsAConfiguredNodeWithData() {
    let peers = RestorePeers(
      configured: [JoinTarget(address: "http://one:8200")], pods: [], hostname: "two", statefulSet: nil, apiAddress: "")
    #expect(peers.decide(http: Pods(haveData: ["one": true])) { _ in } == .join("http://one:8200 has data"))
    #expect(peers.decide(http: Pods(haveData: [:])) { _ in } == .restore)
  }
}
