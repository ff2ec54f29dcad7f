"""A build that is not a release names its commit."""

import re
import shutil

from harness.paths import ROOT

from ..commands import output_of


def test_only_an_unchanged_tag_goes_without_its_commit(tmp_path):
    def git(*words):
        return output_of("git", "-C", tmp_path, "-c", "user.name=t", "-c", "user.email=t@example.com", *words)

    script = tmp_path / "Scripts/commit"
    script.parent.mkdir()
    shutil.copy(ROOT / "Scripts/commit", script)
    version = tmp_path / "Sources/Program/Version.swift"
    version.parent.mkdir(parents=True)
    version.write_text('static let number = "1.21.0+coffer.1.2.3"\n')
    assert output_of(script) == "unknown\n"
    git("init")
    git("add", "Sources")
    git("commit", "--no-gpg-sign", "-m", "One")
    commit = git("rev-parse", "HEAD")[:12]
    git("tag", "--no-sign", "v9-trial")
    assert output_of(script) == f"{commit}\n"
    git("tag", "--no-sign", "v1.2.3")
    assert output_of(script) == ""
    version.write_text(version.read_text() + "// A change.\n")
    assert output_of(script) == f"{commit}-modified\n"
    # A clone that borrows its objects has none once it is copied into a container.
    shutil.rmtree(tmp_path / ".git/objects")
    (tmp_path / ".git/objects").mkdir()
    assert output_of(script) == "unknown\n"


def test_the_program_names_a_commit_of_this_checkout(binary):
    line = output_of(binary, "version")
    named = re.fullmatch(r"Vault v\S+ \(Coffer\)(?:, commit ([0-9a-f]{12})(?:-modified)?|, commit unknown)?\n", line)
    assert named, line
    # The checkout may have got a commit since the build.
    if output_of(ROOT / "Scripts/commit").strip() not in ("", "unknown"):
        assert named[1], line
        assert output_of("git", "-C", ROOT, "cat-file", "-t", named[1]) == "commit\n"
