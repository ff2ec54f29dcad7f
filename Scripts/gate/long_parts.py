"""The parts of `make test-long`."""

import functools
import os
import re
from collections.abc import Callable

from gate import ROOT, builds, suites, system_tests, unit_tests
from gate.summary import Summary

# The suites that use the C libraries, which the static file links in another way.
STATIC_SUITES: tuple[str, ...] = ("transcripts", "engines/database", "engines/accounts", "data/raft")
# The paths in Tests/System whose tests with the marker `long` a part runs. The longest path that fits decides.
PATHS: dict[str, tuple[str, ...]] = {
    "upgrade": ("data/upgrade", "data/stored", "kubernetes/api/test_upgrade.py", "kubernetes/pods/test_upgrade.py"),
    "transcripts": ("transcripts",),
    "browser": ("browser",),
    "engines": ("engines",),
    "providers": ("engines/rotation", "engines/oidc/test_real_providers.py"),
    "plugins": ("plugins",),
    "kubernetes": ("kubernetes", "manual"),
    "originals": ("kubernetes/originals", "data/migrate/test_live_vault.py", "plugins/test_live_vault.py"),
    "recovery": ("kubernetes/pods/test_lost_cluster.py",),
    "server": ("server",),
    "security": ("security",),
    "fuzz": ("security/fuzz",),
    "data": ("data",),
    "crashes": ("data/crash",),
    "raft": ("data/raft",),
    "packages": ("release",),
    "arm64": ("release/image/test_arm64.py", "release/static/test_machines.py", "release/build/test_string_runtime.py"),
    "build-cache": ("release/build/test_cache.py",),
    "fresh-machine": (
        "release/build/test_fresh_machine.py",
        "release/build/test_debian_13.py",
        "release/build/test_own_toolchain.py",
    ),
    "editor": ("release/build/test_editor.py", "release/build/test_swift_test.py"),
    "container": ("release/build/test_container.py",),
    "rebuild": ("release/build/test_rebuild.py",),
}
# Their tests make the builds that they need.
SELF_BUILDING: frozenset[str] = frozenset({"build-cache", "fresh-machine", "editor", "container", "rebuild"})
# They measure time or memory, or do as much as they can in a given time. Other parts use the quick program.
MEASURING: frozenset[str] = frozenset({"data", "fuzz", "recovery", "server"})
# They pack the files of a release, which come from an optimised build in the checkout.
PACKING: frozenset[str] = frozenset({"arm64", "packages"})


def run_optimised(summary: Summary, only: str) -> None:
    if builds.optimised(summary):
        markers = f"optimised and {suites.BOTH}"
        system_tests.run(summary, "system tests of the optimised program", builds.OPTIMISED, markers, only)


def run_static(summary: Summary, only: str) -> None:
    system_tests.run(
        summary, "system tests of the static file", builds.static(), suites.BOTH, only, folders=STATIC_SUITES
    )


def run_paths(part: str, summary: Summary, only: str) -> None:
    if part in MEASURING | PACKING:
        binary, is_built = builds.OPTIMISED, builds.optimised(summary, in_checkout=part in PACKING)
    else:
        binary, is_built = builds.QUICK / "coffer", part in SELF_BUILDING or builds.program(summary)
    if not is_built:
        return
    own = PATHS[part]
    inside = tuple(f"{path}/" for path in own)
    others = [path for paths in PATHS.values() for path in paths if path.startswith(inside)]
    for markers, workers in (("long and independent", system_tests.MAX_WORKERS), ("long and not independent", 1)):
        system_tests.run(summary, f"long tests: {part}", binary, markers, only, workers, own, others)


def run_all_rounds(summary: Summary, only: str) -> None:
    if builds.unit_tests(summary):
        unit_tests.run(
            summary, "unit tests with all rounds", builds.QUICK, re.escape(only), minutes=60, all_rounds=True
        )


def run_sanitizers(summary: Summary, only: str) -> None:
    """`only` can name one of them."""
    settings = {
        # Swift keeps much of its runtime's memory until the end, so leaks are not looked for.
        "ASAN_OPTIONS": "detect_leaks=0",
        "TSAN_OPTIONS": f"halt_on_error=1 suppressions='{ROOT}/Tests/thread-sanitizer.txt'",
    }
    markers = f"{suites.BOTH} and not limits_memory"
    for sanitizer in ("thread", "address"):
        name, folder = f"{sanitizer}-sanitizer", ROOT / ".build" / sanitizer
        os.environ.update(settings, COFFER_SANITIZER=sanitizer)
        if only in name and builds.unit_tests(summary, f"--sanitize={sanitizer}", f"--scratch-path={folder}"):
            unit_tests.run(summary, f"unit tests with {name}", folder / "release", minutes=60)
            system_tests.run(summary, f"waiting with {name}", folder / "release/coffer", markers, "server/waiting/")


# The sanitizers come last, because they change the environment.
PARTS: dict[str, Callable[[Summary, str], None]] = {
    "optimised": run_optimised,
    "static": run_static,
    **{part: functools.partial(run_paths, part) for part in PATHS},
    "all-rounds": run_all_rounds,
    "sanitizers": run_sanitizers,
}
