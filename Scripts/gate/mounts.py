"""Code that serves a mount reaches the machine only through `MountContext`, because the mount can be a tenant's."""

import re
from collections.abc import Iterator

from gate import ROOT

FOLDERS: list[str] = [
    "Core/IdentityEngine",
    "Core/LoginMFA",
    "BuiltIn/ACME",
    "BuiltIn/AuthMethods",
    "BuiltIn/Engines",
    "SDK/DirectoryAccess",
    "SDK/EngineAPI",
    "SDK/IdentityTokens",
    "SDK/LoginChecks",
    "SDK/ManagedAccounts",
    "SDK/NameTemplates",
    "SDK/TokenIssuers",
    "SDK/TokenParameters",
]

WAYS_OUT: dict[str, str] = {
    "C functions": r"import (\w+ )?(Glibc|C[A-Z]\w+)\b|_silgen_name|@_extern",
    "files": r"import (\w+ )?(ChildPrograms|Files|MemoryFiles|TemplateFunctions)\b",
    "the environment": r"\b(ProcessEnvironment|ProgramLaunch|ChildProgram)\b",
    "the pod": r"\b(PodFolder|Kubeconfig|tokenFile|ClusterAccess\.(find|inCluster))\b",
    "cloud identities": r"\b(CredentialChain|GoogleCredentialFiles)\b",
    "unchecked sockets": r"import (\w+ )?HTTP(Client|Server)\b|\b(ServerSocket\b|(SocketStream|DNSResolver)\()",
    "an access of its own": r"([aA]ccess\s*[:=]?|\bto:)\s*\.(unrestricted|tenant)\b",
}

# Each has been reviewed: it applies the mount's access itself, or gives a tenant nothing.
EXCEPTIONS: dict[str, set[str]] = {
    "BuiltIn/ACME/Validation/TLSChallenge.swift": {"unchecked sockets"},
    "BuiltIn/AuthMethods/AWS/Configuration/PublishedCertificates.swift": {"C functions"},
    "BuiltIn/AuthMethods/Kubernetes/Cluster/OwnPod.swift": {"the environment", "the pod"},
    "BuiltIn/AuthMethods/Kubernetes/Kubernetes.swift": {"the pod"},
    "BuiltIn/Engines/Kubernetes/Configuration/PodEnvironment.swift": {"the environment", "the pod"},
    "BuiltIn/Engines/PKI/ACME/Validation/Validation.swift": {"unchecked sockets"},
    "BuiltIn/Engines/PKI/ACME/Validation/ValidationNetwork.swift": {"files", "the environment"},
    "SDK/EngineAPI/Mount/MountContext.swift": {"an access of its own"},
    "SDK/EngineAPI/Probes/ProbeRequests.swift": {"C functions"},
}


def ways_out(code: str) -> set[str]:
    return {name for name, pattern in WAYS_OUT.items() if re.search(pattern, code)}


def problems() -> Iterator[str]:
    sources = ROOT / "Sources"
    found = {
        str(file.relative_to(sources)): ways_out(file.read_text())
        for folder in FOLDERS
        for file in sorted((sources / folder).rglob("*.swift"))
    }
    for path, ways in found.items():
        for way in sorted(ways - EXCEPTIONS.get(path, set())):
            yield f"Sources/{path}: uses {way}; a mount must use context.http, or a client that takes context.access"
    for path, ways in EXCEPTIONS.items():
        for way in sorted(ways - found.get(path, set())):
            yield f"Scripts/gate/mounts.py: {path} no longer uses {way}; remove the exception"
