internal import KubernetesClient
internal import Primitives

extension APIServerClient: PodReplacement {}
