import Primitives
import Testing

@Suite struct LatchTests {
  /// All threads that wait, before or after `open`, see what was written before it.
  @Test func openWakesAllThreads() throws {
    for round in 0..<200 {
      let latch = Latch()
      let written = Locked(0)
      let seen = Locked<[Int]>([])
      let threads = try (0..<4).map { _ in
        try #require(
          BackgroundThread {
            latch.wait()
            let value = written.withLock { $0 }
            seen.withLock { $0.append(value) }
          })
      }
      written.withLock { $0 = round + 1 }
      latch.open()
      for thread in threads { thread.join() }
      #expect(seen.withLock { $0 } == [Int](repeating: round + 1, count: 4))
      latch.wait()
    }
  }
}
