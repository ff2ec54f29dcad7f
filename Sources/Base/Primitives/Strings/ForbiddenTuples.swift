// Swift compares tuples with generic code, which treats canonically equivalent strings as equal, also inside an
// optional or an array. These declarations hide Swift's, so that the build stops as for ForbiddenCollections.swift.
// They are never called.

@available(*, deprecated, message: "compare the elements, or use a struct")
package func == <A: Equatable, B: Equatable>(a: (A, B), b: (A, B)) -> Bool { fatalError() }
@available(*, deprecated, message: "compare the elements, or use a struct")
package func != <A: Equatable, B: Equatable>(a: (A, B), b: (A, B)) -> Bool { fatalError() }

@available(*, deprecated, message: "compare the elements, or use a struct")
package func == <A: Equatable, B: Equatable, C: Equatable>(a: (A, B, C), b: (A, B, C)) -> Bool { fatalError() }
@available(*, deprecated, message: "compare the elements, or use a struct")
package func != <A: Equatable, B: Equatable, C: Equatable>(a: (A, B, C), b: (A, B, C)) -> Bool { fatalError() }

@available(*, deprecated, message: "compare the elements, or use a struct")
package func == <A: Equatable, B: Equatable, C: Equatable, D: Equatable>(
  a: (A, B, C, D), b: (A, B, C, D)
) -> Bool { fatalError() }
@available(*, deprecated, message: "compare the elements, or use a struct")
package func != <A: Equatable, B: Equatable, C: Equatable, D: Equatable>(
  a: (A, B, C, D), b: (A, B, C, D)
) -> Bool { fatalError() }

@available(*, deprecated, message: "compare the elements, or use a struct")
package func == <A: Equatable, B: Equatable, C: Equatable, D: Equatable, E: Equatable>(
  a: (A, B, C, D, E), b: (A, B, C, D, E)
) -> Bool { fatalError() }
@available(*, deprecated, message: "compare the elements, or use a struct")
package func != <A: Equatable, B: Equatable, C: Equatable, D: Equatable, E: Equatable>(
  a: (A, B, C, D, E), b: (A, B, C, D, E)
) -> Bool { fatalError() }

@available(*, deprecated, message: "compare the elements, or use a struct")
package func == <A: Equatable, B: Equatable, C: Equatable, D: Equatable, E: Equatable, F: Equatable>(
  a: (A, B, C, D, E, F), b: (A, B, C, D, E, F)
) -> Bool { fatalError() }
@available(*, deprecated, message: "compare the elements, or use a struct")
package func != <A: Equatable, B: Equatable, C: Equatable, D: Equatable, E: Equatable, F: Equatable>(
  a: (A, B, C, D, E, F), b: (A, B, C, D, E, F)
) -> Bool { fatalError() }
