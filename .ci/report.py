"""Prints the slowest test classes, and fails unless every test has run or belongs to a stage that was left out."""

import argparse
import re
import subprocess
import sys
from collections import defaultdict
from collections.abc import Callable, Iterator
from pathlib import Path
from xml.etree import ElementTree

from java_tests import JavaTest, java_tests

TAGS = {"slow", "essential", "full", "long"}
LONG_STAGES = {"long", "long-compat"}
# The packages whose process tests have stages of their own, with their modules.
PROCESS_STAGES = {
    "tests/compat/src/test/java/dev/store/compat/kubernetes": "kubernetes",
    "tests/compat/src/test/java/dev/store/compat": "compat",
    "tests/e2e/src/test/java/dev/store/e2e/clients": "scenarios",
    "tests/e2e/src/test/java/dev/store/e2e": "e2e",
    "jepsen-tests/src/test/java/dev/store/jepsen": "faults",
}
# The files in which the test runners of the other languages look for tests.
OTHER_STAGES = {
    "console/test/*.spec.js": "console",
    "clients/python/tests/test_*.py": "clients",
    "clients/go/*_test.go": "clients",
}
# The tests of tests/repository build these projects, and count the tests that ran in them.
SAMPLE_PROJECTS = "tests/repository/src/test/projects"
# This class is a tool that JUnit starts. It writes the files that ReleasedIT reads.
RECORDER = "ReleaseRecorder"
CLIENTS = Path("tests/compat/clients")
CLIENT_TEST = re.compile(r"(?m)^(?:func|def|async def) ((?:Test(?!Main\b)|Fuzz|test_)\w*)\(")
TEST_FILE_NAME = re.compile(r"test_.*\.py|.*_test\.(py|go)|.*\.(spec|test)\.[cm]?[jt]s")


class Reports:
    """The JUnit XML reports below a directory. Only test cases count, because concurrent classes can share a file."""

    def __init__(self, directory: Path) -> None:
        self.files = list(directory.rglob("TEST-*.xml"))
        self.passed: set[tuple[str, str]] = set()
        self.problems: list[str] = []
        self.seconds: dict[str, float] = defaultdict(float)
        for file in self.files:
            for case in ElementTree.parse(file).iter("testcase"):
                class_name, name = case.get("classname", ""), case.get("name", "")
                self.seconds[class_name] += float(case.get("time") or 0)
                if any(child.tag in ("skipped", "failure", "error") for child in case):
                    self.problems.append(f"{class_name}: {name} was skipped or failed")
                else:
                    self.passed.add((class_name, re.split(r"\W", name)[0]))


def stage_of(test: JavaTest) -> str:
    """The stage of .ci/run or .ci/release that must run the test."""
    if "long" in test.tags:
        return "long-compat" if test.file.is_relative_to("tests/compat") else "long"
    if "essential" in test.tags:
        return "essential"
    if test.file.stem.endswith("IT") and test.file.stem != "SmokeIT":
        return next((stage for path, stage in PROCESS_STAGES.items() if test.file.is_relative_to(path)), "integration")
    if "full" in test.tags:
        return "integration"
    return "slow" if "slow" in test.tags else "verify"


def modules_of(project: Path) -> Iterator[Path]:
    """The directories of the modules that a project lists, and of theirs."""
    for name in re.findall(r"<module>(.*?)</module>", (project / "pom.xml").read_text(encoding="utf-8")):
        if (project / name / "pom.xml").exists():
            yield project / name
            yield from modules_of(project / name)


def could_run(test: JavaTest) -> bool:
    """Whether the class has a name that Surefire or Failsafe selects, in a module of the build that has that plugin."""
    name = test.class_name.partition("$")[0]
    module = str(test.file).partition("/src/test/java/")[0]
    if Path(module) not in modules_of(Path()):
        return False
    pom = Path(module, "pom.xml").read_text(encoding="utf-8")
    if name.endswith("IT"):
        return "maven-failsafe-plugin" in pom
    return name.endswith("Test") and "<packaging>pom" not in pom


def check_java(files: list[Path], reports: Reports, has_run: Callable[[str], bool]) -> Iterator[str]:
    run_by_name = {RECORDER, *re.findall(r"test=(\w+)", Path("bench/all").read_text(encoding="utf-8"))}
    for test in java_tests(f for f in files if f.suffix == ".java" and not f.is_relative_to(SAMPLE_PROJECTS)):
        if test.file.stem in run_by_name:
            continue
        where, stage = f"{test.file}: {test.method}", stage_of(test)
        if test.tags - TAGS:
            yield f"{where} has the tags {sorted(test.tags)} (expected: slow, essential, full, long or none)"
        elif has_run(stage):
            if (test.class_name, test.method) not in reports.passed:
                yield f"{where} did not run (expected: a class *Test or *IT that the stage {stage} selects)"
        elif not could_run(test):
            yield f"{where} would not run in {stage} (expected: a class *Test or *IT in a module that runs them)"


def check_other_languages(files: list[Path], reports: Reports, has_run: Callable[[str], bool]) -> Iterator[str]:
    specs = {Path("console/test", name) for name, _ in reports.passed}
    for file in files:
        # The stage `report` discovers the first kind, and check_scripts covers the second.
        if file.match(".ci/test_*.py") or file.is_relative_to(CLIENTS):
            continue
        if any(file.match(pattern) and not has_run(stage) for pattern, stage in OTHER_STAGES.items()):
            continue
        has_browser_test = file.is_relative_to("console/test") and re.search(rb"(?m)^\s*test\(", file.read_bytes())
        if file.parts[0] == "clients" and TEST_FILE_NAME.fullmatch(file.name):
            yield from check_client(file, reports)
        elif (has_browser_test or TEST_FILE_NAME.fullmatch(file.name)) and file not in specs:
            yield f"{file} did not run (expected: console/test/*.spec.js, or a new stage that writes a report)"


def check_client(file: Path, reports: Reports) -> Iterator[str]:
    """Go reports a test under its package, and pytest under its module."""
    passed = {name for owner, name in reports.passed if file.suffix == ".go" or owner.endswith(f".{file.stem}")}
    for name in CLIENT_TEST.findall(file.read_text(encoding="utf-8")):
        if name not in passed:
            yield f"{file}: {name} did not run (expected: a test that the client's script check runs)"


def check_scripts(files: list[Path], release_stages: list[str]) -> Iterator[str]:
    """A script among the tests must be a stage, or other code must name it."""
    texts = {
        file: file.read_text(encoding="utf-8", errors="replace")
        for file in files
        if (file.parts[0] in ("tests", "jepsen-tests") and file.suffix != ".md")
        or str(file) in (".ci/run", ".ci/release")
    }
    staged = {CLIENTS.parent / stage / "run" for stage in release_stages}
    for file, text in texts.items():
        if file.parts[0] == ".ci" or file in staged:
            continue
        if CLIENTS in file.parent.parents and not any(parent / "run" in staged for parent in file.parents):
            yield f"{file} belongs to no stage (expected: a script {CLIENTS}/NAME/run)"
        elif text.startswith("#!") or file.suffix == ".sh" or TEST_FILE_NAME.fullmatch(file.name):
            name = file.name if file.suffix else f"{file.parent.name}/{file.name}"
            mention = re.compile(re.escape(name) + r"(?![\w/-])")
            if not any(mention.search(texts[other]) for other in texts if other != file):
                yield f"{file} is run by no stage and no test"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("directory", type=Path, help="the directory of the reports")
    parser.add_argument("--without", nargs="*", default=[], help="the stages of .ci/run that were left out")
    parser.add_argument("--only", choices=sorted(LONG_STAGES), help="the one stage of .ci/release that has run")
    arguments = parser.parse_args()

    def has_run(stage: str) -> bool:
        return bool(stage == arguments.only) if arguments.only else stage not in {*LONG_STAGES, *arguments.without}

    reports = Reports(arguments.directory)
    if not reports.files:
        sys.exit(f"there are no test reports in {arguments.directory}; run the other stages first")
    for name, seconds in sorted(reports.seconds.items(), key=lambda item: -item[1])[:20]:
        print(f"{seconds:7.1f} s  {name}")

    listing = subprocess.check_output(["git", "ls-files", "-z", "-co", "--exclude-standard"], text=True)
    files = [file for file in map(Path, listing.split("\0")) if file.is_file()]
    problems = [*reports.problems, *check_java(files, reports, has_run)]
    if not arguments.only:
        problems += check_other_languages(files, reports, has_run)
        problems += check_scripts(files, subprocess.check_output([".ci/release", "--list"], text=True).splitlines())
    if problems:
        sys.exit("\n".join([*problems[:50], f"problems in total: {len(problems)}"]))
    print("every test has run, or belongs to another stage of .ci/run or .ci/release")


if __name__ == "__main__":
    main()
