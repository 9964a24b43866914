"""Counts test results in JUnit's XML reports."""

import dataclasses
import re
import textwrap
import xml.etree.ElementTree as ElementTree

# Some assertion messages contain a whole receipt.
MAX_MESSAGE_CHARACTERS = 1500


@dataclasses.dataclass
class Counts:
    """The number of tests by result, and a description of each test that didn't pass."""

    passed: int = 0
    failed: int = 0
    skipped: int = 0
    problems: tuple = ()
    to_repeat: frozenset = frozenset()
    # Tests that need another kind of machine.
    unsupported: int = 0

    def __add__(self, other):
        return Counts(self.passed + other.passed, self.failed + other.failed, self.skipped + other.skipped,
                      self.problems + other.problems, self.to_repeat | other.to_repeat,
                      self.unsupported + other.unsupported)

    @property
    def all_passed(self):
        return self.passed > 0 and self.failed == 0 and self.skipped == 0

    def summary(self):
        """Returns one line, in which skipped tests count as failed."""
        unsupported = f", {self.unsupported} can't run on this machine" if self.unsupported else ""
        return f"{self.passed} passed, {self.failed + self.skipped} failed{unsupported}"


def delete_reports(folder):
    for report in folder.glob("*.xml"):
        report.unlink()


def count(folder):
    """Adds up all reports in a folder."""
    total = Counts()
    for report in sorted(folder.glob("TEST-*.xml")):
        for case in ElementTree.parse(report).getroot().iter("testcase"):
            total += _result(case)
    return total


def slowest(folders, limit=10):
    """Returns the seconds and names of the slowest classes. The time includes waiting for a core."""
    suites = ((folder, ElementTree.parse(report).getroot()) for folder in folders for report in folder.glob("TEST-*.xml"))
    return sorted(((float(suite.get("time")), f"{suite.get('name').split('.')[-1]} ({folder.name.split('-')[0]})")
                   for folder, suite in suites), reverse=True)[:limit]


def _result(case):
    name = f"{case.get('classname')}.{case.get('name')}"
    failures = case.findall("failure") + case.findall("error")
    if failures:
        return Counts(failed=1, problems=(f"failed: {name}\n{_message(failures[0])}",), to_repeat=_argument(case))
    skipped = case.find("skipped")
    if skipped is not None:
        # The class Machine writes these reasons.
        reason = re.search("Assumption failed: (Needs .*)", f"{skipped.get('message')}\n{skipped.text}")
        if reason:
            return Counts(unsupported=1, problems=(f"not run: {name}. {reason.group(1)}.",))
        return Counts(skipped=1, problems=(f"skipped: {name}",))
    return Counts(passed=1)


def _argument(case):
    """Returns the test as ./test expects it, without the parameters that JUnit adds to the method's name."""
    name = case.get("classname").split(".")[-1]
    if "$" in name:
        # A nested class needs the servers of the class around it.
        return frozenset([name.split("$")[0]])
    method = re.match(r"\w*", case.get("name")).group()
    return frozenset([f"{name}#{method}".rstrip("#")])


def _message(failure):
    message = (failure.get("message") or failure.text or "no message").strip()
    if len(message) > MAX_MESSAGE_CHARACTERS:
        # After a command's long output, the error and the failed assertion are at the end.
        half = MAX_MESSAGE_CHARACTERS // 2
        message = f"{message[:half]}\n...\n{message[-half:]}"
    return textwrap.indent(message, "    ")
