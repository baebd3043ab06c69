"""Compares the JUnit XML reports of a test suite with its list of exceptions, and prints the counts.

Usage: check.py EXCEPTIONS store|zookeeper REPORT_DIRECTORY [--partial]

A line of the list is `KIND Class.test REASON`. The kinds are:
  store    fails on Store and passes on ZooKeeper
  both     fails on both servers
  flaky    passes or fails on both servers, depending on timing
  omitted  is not run
The check fails on any other failure, and on an exception that no longer applies.
With --partial, a listed test may be missing.
"""

import sys
from collections import Counter
from pathlib import Path
from xml.etree import ElementTree

ALLOWED = {
    "store": {"store": {"failed"}, "zookeeper": {"passed"}},
    "both": {"store": {"failed"}, "zookeeper": {"failed"}},
    "flaky": {"store": {"passed", "failed"}, "zookeeper": {"passed", "failed"}},
    "omitted": {"store": {"not run"}, "zookeeper": {"not run"}},
}


def read_outcomes(directory: Path) -> dict[str, str]:
    outcomes: dict[str, str] = {}
    for report in directory.rglob("*.xml"):
        for case in ElementTree.parse(report).iter("testcase"):
            test = case.attrib["classname"].rpartition(".")[2] + "." + case.attrib["name"].removesuffix("()")
            tags = {child.tag for child in case}
            # A test that also fails in its teardown is reported twice.
            if tags & {"failure", "error"}:
                outcomes[test] = "failed"
            else:
                outcomes.setdefault(test, "skipped" if "skipped" in tags else "passed")
    return outcomes


def main(exceptions: str, server: str, directory: str, *flags: str) -> int:
    lines = [line.split(maxsplit=2) for line in Path(exceptions).read_text().splitlines() if line and line[0] != "#"]
    listed = {test: (kind, reason) for kind, test, reason in lines}
    outcomes = read_outcomes(Path(directory))
    counts = Counter(outcomes.values())
    problems = [] if outcomes else ["no test ran"]
    for test in sorted(outcomes.keys() | listed.keys()):
        outcome = outcomes.get(test, "not run")
        if test not in listed:
            if outcome == "failed":
                problems.append(f"{test} failed")
        elif outcome != "not run" or "--partial" not in flags:
            kind, reason = listed[test]
            if outcome not in ALLOWED[kind][server]:
                problems.append(f"{test}: {outcome}, but {exceptions} lists it as `{kind}`")
            elif outcome == "failed":
                print(f"expected failure: {test}: {reason}")
    for problem in problems:
        print(f"FAILED: {problem}")
    omitted = sum(kind == "omitted" for kind, _ in listed.values())
    totals = ", ".join(f"{counts[outcome]} {outcome}" for outcome in ("passed", "failed", "skipped"))
    print(f"{server}: {totals}, {omitted} omitted")
    return 1 if problems else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
