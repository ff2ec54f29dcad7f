"""What a person can do about a program that tests miss."""

# Scripts/test-programs takes these from conda-forge, and the others from Debian.
FROM_CONDA: frozenset[str] = frozenset(
    {
        *("actionlint", "age", "caddy", "coredns", "cosign", "etcd", "gitea", "helm", "kube-apiserver"),
        *("kube-controller-manager", "kubectl", "kubelet", "mdbook", "minio", "mongod", "moto_server", "mysqld"),
        *("shellcheck", "sops", "tofu", "traefik", "valkey-server"),
        *("GCC", "Go", "Java", "Maven", "Node.js"),
    }
)


def with_remedy(reason: str) -> str:
    """Other reasons than a missing program, such as "a cluster needs root", name their remedy themselves."""
    program = reason.removesuffix(" is missing")
    if program == reason:
        return reason
    if program.split()[0] in FROM_CONDA:
        return f"{reason}. Install it, or put micromamba on PATH"
    return f"{reason}. Install it, or run the tests once with root or sudo"
