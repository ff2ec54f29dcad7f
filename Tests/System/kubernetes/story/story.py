"""Chapters and their steps, each with its line and its result."""

import contextlib
import sys
import time
import traceback


class Skipped(Exception):
    """This machine lacks something that the chapter needs."""


class StepFailed(Exception):
    """The rest of the chapter has no sense."""


def until(condition, what, seconds=30):
    end = time.monotonic() + seconds
    while not condition():
        assert time.monotonic() < end, f"not within {seconds} s: {what}"
        time.sleep(0.05)


class Story:
    def __init__(self):
        self.passed = self.failed = 0

    def tell(self, title, chapter, *arguments):
        """Returns whether the whole chapter was told."""
        print(title, flush=True)
        began = time.monotonic()
        try:
            chapter(self, *arguments)
            print(f"  ({time.monotonic() - began:.1f} s)", flush=True)
            return True
        except Skipped as skipped:
            print(f"  skipped: {skipped}", flush=True)
        except StepFailed:
            pass
        except Exception as error:
            self.fail("outside of a step", error)
        return False

    @contextlib.contextmanager
    def step(self, text):
        try:
            yield
        except Skipped:
            raise
        except Exception as error:
            self.fail(text, error)
            raise StepFailed from None
        self.passed += 1
        print(f"  ok    {text}", flush=True)

    def fail(self, text, error):
        self.failed += 1
        print(f"  FAIL  {text}", flush=True)
        traceback.print_exception(error, file=sys.stdout)
