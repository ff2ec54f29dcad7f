import EngineAPI
import EngineFixture
import Glibc
import Primitives
import Testing

@Suite struct TransactionTests {
  @Test func allOfManyWritersOfOneKeySucceed() throws {
    let storage = StorageView(PlainStore(), prefix: "mount/")
    let failures = Locked(0)
    let writers = (0..<32).compactMap { _ in
      BackgroundThread {
        for _ in 0..<10 {
          do {
            try storage.view("folder/").transaction { transaction in
              let value = try transaction.get("key") ?? []
              // As long as a commit to a disk takes.
              usleep(500)
              transaction.put("key", value + [1])
            }
          } catch { failures.withLock { $0 += 1 } }
        }
      }
    }
    for writer in writers { writer.join() }
    #expect(failures.withLock { $0 } == 0)
    #expect(try storage.get("folder/key")?.bytes.count == 320)
  }

  @Test func aResultOfNilIsNoConflict() throws {
    let storage = StorageView(PlainStore(), prefix: "mount/")
    var runs = 0
    let result: Int? = try storage.transaction { transaction in
      runs += 1
      transaction.put("key", [1])
      return nil
    }
    #expect(result == nil)
    #expect(runs == 1)
  }
}
