import EngineAPI
import EngineFixture
import JSONText
import MemoryStore
import PluginAPI
import Primitives
import Protobuf
import SampleFixture
import Testing

@testable import PluginHost

/// A plugin is not trusted, so no message of its own may trap the server or leave the plugin's folder.
struct DamagedMessageTests {
  private struct NoOrigin: CallOrigin {}

  private static let result = ProtobufWriter { reply in
    reply.message(1) { response in
      response.message(1) { secret in
        secret.leaseTerms(
          ttl: .hours(1), maxTTL: .hours(2), isRenewable: true, increment: .zero, issued: .init(seconds: 1))
        secret.text(2, #"{"a":1}"#)
      }
      response.message(2) { auth in
        auth.texts(4, ["web"])
        auth.int(8, .max)
        auth.message(11) { $0.text(3, "ada") }
      }
      response.text(3, #"{"http_status_code":200,"http_content_type":"a/b","keys":[]}"#)
      response.message(6) { $0.int(1, .max) }
    }
  }.encoded

  private func damaged(_ original: [UInt8], _ random: RandomSource) -> [UInt8] {
    var bytes = original
    for _ in 0...random.below(3) { bytes[Int(random.below(UInt64(bytes.count)))] = UInt8(random.below(256)) }
    return bytes
  }

  @Test(arguments: sampled(UInt64(1)...8))
  func aDamagedResultGrantsNothingBeyondItsRoute(seed: UInt64) {
    let random = RandomSource.seeded(seed)
    let call = Call(
      id: "1", operation: .update, mountPoint: "p/", path: "x", captures: [:], fields: [:], rawBody: [], headers: [:],
      remoteAddress: "", now: Timestamp(seconds: 1), principal: nil, wrapTTL: nil, origin: NoOrigin())
    let settings = MountSettings(defaultTTL: .hours(1), maxTTL: .hours(2), options: [:])
    for _ in 0..<300 {
      guard let result = try? BackendResult(damaged(Self.result, random)) else { continue }
      let lease = try? PluginSecretRecord(path: "x", internalData: [:], response: [:]).lease(after: result)
      for route in PluginRoute.allCases {
        guard
          let reply = try? ClientReply(result: result, call: call, route: route, settings: settings).reply(with: lease)
        else { continue }
        if case .login = reply.content { #expect(route == .login) }
        #expect(reply.lease == nil || !route.isOpen)
        #expect(reply.wrapTTL ?? .zero <= .hours(2))
      }
    }
  }

  @Test(arguments: sampled(UInt64(1)...8))
  func aDamagedWriteStaysInThePluginsFolder(seed: UInt64) throws {
    let random = RandomSource.seeded(seed)
    let mount = StorageView(PlainStore(store: MemoryStore()), prefix: "mount/")
    let callbacks = HostCallbacks(storage: mount.view("plugin/"), system: SystemView(serverVersion: "1", mount: nil))
    let request = ProtobufWriter { $0.message(1) { $0.text(1, "./a/b") } }.encoded
    for _ in 0..<300 { _ = try? callbacks.respond(to: "/pb.Storage/Put", damaged(request, random)) }
    #expect(try mount.list("") == ["plugin/"])
  }
}
