import Primitives
import Testing

@Suite struct BackoffTests {
  @Test func pausesGrowToTheLimit() {
    var backoff = Backoff(shortest: .seconds(1), longest: .seconds(5))
    let pauses = (0..<5).map { _ in backoff.next().seconds }
    #expect(pauses == [1, 2, 4, 5, 5])
    #expect(Backoff(shortest: .zero, longest: .seconds(.max)).pause(afterFailures: .max) == .seconds(.max))
  }

  @Test(arguments: [(Backoff.Jitter.upToQuarterShorter, 6, 7), (.upToHalfShorter, 4, 7), (.upToQuarterLonger, 8, 9)])
  func jitterFillsItsRange(_ jitter: Backoff.Jitter, _ minimum: Int, _ maximum: Int) {
    var backoff = Backoff(shortest: .seconds(8), longest: .seconds(8), jitter: jitter)
    let random = RandomSource.seeded(1)
    let pauses = (0..<100).map { _ in Int(backoff.next(random: random).seconds) }
    #expect(Set(pauses) == Set(minimum...maximum))
  }

  @Test func deadlinesDoNotOverflow() {
    #expect(Deadline(after: .seconds(.min)).remaining == .zero)
    #expect(!Deadline(after: .seconds(.max)).hasPassed)
  }
}
