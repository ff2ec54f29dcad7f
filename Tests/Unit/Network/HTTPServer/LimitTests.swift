import Glibc
import Primitives
import Testing
import TimeFixture

@testable import HTTPServer

/// Limits for clients that are slow, greedy or malicious.
@Suite struct LimitTests {
  @Test func slowHeadersAreCutOff() throws {
    let live = try ObservedServer(limits: ServerLimits(onlyTimeout: \.header))
    let client = live.connect()
    client.send("GET / HTTP/1.1\r\nHost:")
    #expect(eventually { live.server.statistics.bufferedBytes > 0 })
    live.time.start()
    #expect(client.response()?.status == 408)
    client.finishSending()
    #expect(client.rest() == "")
    let silent = live.connect()
    #expect(silent.rest() == "")
    #expect(eventually { live.server.statistics.openConnections == 0 })
  }

  @Test func slowBodiesAreCutOff() throws {
    let live = try ObservedServer(limits: ServerLimits(onlyTimeout: \.request))
    let client = live.connect()
    #expect(client.get("/a")?.status == 200)
    client.send("PUT /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 3\r\n\r\na")
    live.time.start()
    #expect(client.response()?.status == 408)
  }

  @Test func idleConnectionsAreClosed() throws {
    let live = try ObservedServer(limits: ServerLimits(onlyTimeout: \.idle))
    let client = live.connect()
    #expect(client.get("/a")?.status == 200)
    live.time.start()
    #expect(client.rest() == "")
  }

  @Test func slowReadersAreCutOff() throws {
    let live = try ObservedServer(limits: ServerLimits(onlyTimeout: \.write))
    let client = live.connect()
    client.send(String(repeating: "GET /big HTTP/1.1\r\nHost: h\r\n\r\n", count: 64))
    #expect(eventually { live.server.statistics.requests > 0 })
    live.time.start()
    #expect(eventually { live.server.statistics.openConnections == 0 })
    #expect(live.server.statistics.requests < 64, "the server does not process requests of a client that does not read")
    #expect(live.server.statistics.bufferedBytes == 0)
  }

  @Test func slowReadersOfStreamsAreCutOff() throws {
    let failed = ConditionLocked(false)
    let live = try ObservedServer(limits: ServerLimits(onlyTimeout: \.write)) { _ in
      HTTPResponse(
        status: 200,
        body: .stream { writer in
          do {
            while true { try writer.write([UInt8](repeating: 65, count: 1 << 20)) }
          } catch {
            failed.update { $0 = true }
            throw error
          }
        })
    }
    let client = live.connect()
    client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
    live.time.start()
    #expect(failed.wait(atMost: .hangLimit) { $0 ? true : nil } == true)
    #expect(eventually { live.server.statistics.openConnections == 0 })
  }

  /// More requests wait for each other in the handler than there are fibers at first.
  @Test func startsMoreFibersWhileHandlersWait() throws {
    var limits = ServerLimits()
    limits.carriers = 2
    limits.maxWorkers = 40
    let inside = ConditionLocked(0)
    let live = try ObservedServer(limits: limits) { _ in
      inside.update { $0 += 1 }
      let all = inside.wait(atMost: .hangLimit) { $0 >= 20 ? true : nil } ?? false
      return HTTPResponse(status: all ? 200 : 500)
    }
    let clients = (0..<20).map { _ in live.connect() }
    for client in clients { client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n") }
    for client in clients { #expect(client.response()?.status == 200) }
    #expect(live.server.statistics.workers >= 20)
    #expect(live.server.statistics.workers <= 40)
  }

  @Test func newConnectionReplacesAnIdleOne() throws {
    var limits = ServerLimits()
    limits.maxConnections = 3
    let live = try ObservedServer(limits: limits)
    let clients = (0..<3).map { _ in live.connect() }
    for client in clients { #expect(client.get("/a")?.status == 200) }
    let fourth = live.connect()
    #expect(fourth.get("/b")?.status == 200)
    #expect(live.server.statistics.openConnections == 3)
    #expect(clients.compactMap { $0.get("/a")?.status } == [200, 200])
  }

  @Test func unfinishedRequestsCountTowardsTheBufferLimit() throws {
    var limits = ServerLimits()
    limits.maxBufferedBytes = 1 << 20
    let live = try ObservedServer(limits: limits)
    let (first, second) = (live.connect(), live.connect())
    for (number, client) in [first, second].enumerated() {
      client.send("PUT /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 600001\r\n\r\n")
      client.send([UInt8](repeating: 65, count: 600_000))
      if number == 0 { #expect(eventually { live.server.statistics.bufferedBytes >= 600_000 }) }
    }
    #expect(second.response()?.status == 503)
    // The refused connection lingers, so that a reset cannot destroy its response, and it keeps no bytes.
    #expect(eventually { live.server.statistics.bufferedBytes == 600_000 })
    #expect(live.server.statistics.openConnections == 2)
    first.send("B")
    #expect(first.response()?.status == 200)
    #expect(eventually { live.server.statistics.bufferedBytes == 0 })
  }

  @Test func stoppingLetsRequestsFinish() throws {
    let gate = ConditionLocked((entered: false, open: false))
    let live = try ObservedServer { _ in
      gate.update { $0.entered = true }
      _ = gate.wait(atMost: .hangLimit) { $0.open ? true : nil }
      return HTTPResponse(status: 200, body: .bytes(Array("whole".utf8)))
    }
    let idle = live.connect()
    let client = live.connect()
    client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
    _ = gate.wait(atMost: .hangLimit) { $0.entered ? true : nil }
    let stopped = ConditionLocked(false)
    let server = live.server
    #expect(
      ServingThread.start("stopping") {
        server.stop(grace: .hours(1))
        stopped.update { $0 = true }
      })
    #expect(idle.rest() == "")
    #expect(!stopped.withLock { $0 })
    gate.update { $0.open = true }
    let response = client.response()
    #expect(response?.text == "whole")
    #expect(response?.headers["connection"] == "close")
    // A closed connection lingers for a while.
    live.time.start()
    #expect(stopped.wait(atMost: .hangLimit) { $0 ? true : nil } == true)
    #expect(live.connect().get("/") == nil)
    #expect(server.statistics.workers == 0)
  }

  @Test func stoppingDisconnectsEndlessStreams() throws {
    let live = try ObservedServer { _ in
      HTTPResponse(
        status: 200, body: .stream { writer in while true { try writer.write([UInt8](repeating: 65, count: 1 << 16)) } }
      )
    }
    let reading = live.connect()
    reading.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
    #expect(reading.line() == "HTTP/1.1 200 OK")
    let half = live.connect()
    half.send("GET / HT")
    #expect(eventually { live.server.statistics.streams == 1 })
    live.server.stop(grace: .milliseconds(50))
    #expect(live.server.statistics.openConnections == 0)
    #expect(live.server.statistics.streams == 0)
  }

  /// Random client behaviour from several threads. Afterwards, the server must have released everything.
  @Test func releasesEverythingAfterRandomClients() throws {
    var limits = ServerLimits()
    limits.timeouts.header = .milliseconds(50)
    limits.timeouts.request = .milliseconds(50)
    let live = try ObservedServer(limits: limits)
    let running = ConditionLocked(4)
    for seed in 0..<4 {
      _ = ServingThread.start("unruly") {
        let random = RandomSource.seeded(UInt64(seed))
        for _ in 0..<60 {
          let client = live.connect()
          let requests = [
            "GET /big HTTP/1.1\r\nHost: h\r\n\r\n", "GET /stream HTTP/1.1\r\nHost: h\r\n\r\n", "G", "\u{1}",
            "PUT /echo HTTP/1.1\r\nHost: h\r\nContent-Length: 100000\r\n\r\nabc",
            "GET /a HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n",
          ]
          for _ in 0...random.below(3) {
            client.send(requests[Int(random.below(UInt64(requests.count)))])
            if random.below(2) == 0 { _ = client.line() }
          }
          if random.below(3) == 0 { client.finishSending() }
        }
        running.update { $0 -= 1 }
      }
    }
    live.time.running {
      #expect(running.wait(atMost: .hangLimit) { $0 == 0 ? true : nil } == true)
      #expect(eventually { live.server.statistics.acceptedConnections == 240 })
      #expect(eventually { live.server.statistics.openConnections == 0 && live.server.statistics.streams == 0 })
    }
    let statistics = live.server.statistics
    #expect(statistics.bufferedBytes == 0)
    #expect(statistics.acceptedConnections == 240)
    #expect(live.connect().get("/a")?.status == 200)
  }
}
