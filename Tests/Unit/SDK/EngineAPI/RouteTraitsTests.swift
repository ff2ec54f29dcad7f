import EngineAPI
import Testing

@Test func traitsDoNotOverlap() {
  let traits: [RouteTraits] = [
    .unauthenticated, .sudo, .beforeUnseal, .rawBody, .dataAtTop, .unaudited, .hidden, .freeFields, .noPolicy,
    .wrappingToken, .unauthenticatedIfConfigured, .preflight, .finishesLogin, .unauthenticatedInFlightRequests,
    .unauthenticatedProfiles,
    .rootGenerationAttempt, .errorsWithoutMessage, .nonBlocking, .returnsNodeState,
  ]
  for (index, trait) in traits.enumerated() {
    #expect(traits[..<index].allSatisfy { $0.isDisjoint(with: trait) }, "\(trait.rawValue)")
  }
}
