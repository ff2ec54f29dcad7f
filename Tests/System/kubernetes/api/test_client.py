"""The Swift tests of the Kubernetes client that need a real API server."""

import os
import re
import subprocess

from harness import paths


def test_the_client_works_with_a_real_api_server(api_server):
    program = paths.QUICK_BUILD / "cofferPackageTests.xctest"
    assert program.exists(), f"There is no program at {program}. `make test` builds it."
    done = subprocess.run(
        [program, "--testing-library", "swift-testing", "--filter", "KubernetesClusterTests"],
        env={**os.environ, "COFFER_TEST_KUBECONFIG": api_server.path("kubeconfig")},
        cwd=paths.ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
    )
    assert done.returncode == 0, done.stdout
    assert re.search(r"Test run with [1-9]\d* tests? .*passed", done.stdout), done.stdout
    assert not re.search(r"(Test|Suite) .* skipped", done.stdout), done.stdout
