"""Runs the scripts of this directory in small git repositories."""

import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path


class Checkout(unittest.TestCase):
    """A repository with a copy of .ci and one client script."""

    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copytree(Path(__file__).parent, self.root / ".ci")
        self.write(".gitignore", "target\n__pycache__\n")
        self.write("tests/compat/clients/one/run", "#!/bin/sh\n")
        self.write("bench/all", "")
        self.write("pom.xml", "<version>1</version>\n<module>m</module><module>tests/e2e</module>")
        self.write("m/pom.xml", "")
        self.write("tests/e2e/pom.xml", "maven-failsafe-plugin")
        self.shell("git init -q")

    def commit(self):
        self.shell("git add . && git -c user.name=test -c user.email=test@example.com commit --allow-empty -m test")

    def ran(self, command, exit_code=0):
        return [line.split()[0] for line in self.shell(command, exit_code).splitlines() if line.endswith(" ran")]

    def replace_stages(self, name, first_command, definitions):
        script = self.root / name
        before, command, after = script.read_text().rpartition(first_command)
        self.assertTrue(command)
        script.write_text(f"{before}need() {{ :; }}\n{definitions}\n{command}{after}")
        self.commit()

    def write(self, name, text):
        file = self.root / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def shell(self, command, exit_code=0):
        # A git hook has variables that point to the real repository.
        environment = {name: value for name, value in os.environ.items() if not name.startswith("GIT_")}
        environment["GIT_CONFIG_GLOBAL"] = os.devnull
        result = subprocess.run(command, shell=True, cwd=self.root, env=environment, capture_output=True, text=True)
        output = result.stdout + result.stderr
        self.assertEqual(result.returncode, exit_code, output)
        return output


class ToolchainTest(Checkout):
    """Tests the required versions, with scripts that print a version in place of the real programs."""

    def need(self, name, program, output, exit_code):
        self.write(f"fake/{program}", f"#!/bin/sh\n{output}\n").chmod(0o755)
        return self.shell(f"JAVA_HOME= PATH=$PWD/fake:$PATH bash -ec 'source .ci/common.sh; need {name}'", exit_code)

    def test_an_older_or_missing_toolchain_gets_one_message(self):
        for name, program, output, older, required, newer in (
            ("javac", "javac", "Picked up JAVA_TOOL_OPTIONS: -Xmx99m\njavac {}", "17.0.15", "25", "26.0.1"),
            ("mvn", "mvn", "Apache Maven {}\nJava version: 25", "3.9.11", "3.10", "4.0.0"),
            ("go", "go", "go version go{} linux/amd64", "1.26.3", "1.27", "1.27.1"),
            ("python3", "python3", "Python {}", "3.9.18", "3.15", "3.15.1"),
            ("npm", "node", "v{}", "20.19.0", "26", "26.0.0"),
        ):
            with self.subTest(name):
                for version in (required, newer):
                    self.assertEqual(self.need(name, program, f"echo '{output.format(version)}'", 0), "")
                for script, found in ((f"echo '{output.format(older)}'", older), ("exit 127", "not found")):
                    (message,) = self.need(name, program, script, 1).splitlines()
                    self.assertIn(f": {found} (expected: {required} or newer)", message)


class ReportTest(Checkout):
    """Tests the check that every test belongs to a script."""

    CHECK = "python3 .ci/report.py target/ci"

    def setUp(self):
        super().setUp()
        self.write(
            "m/src/test/java/ATest.java",
            """
            abstract class Base { @Test void inherited() {} }
            class ATest extends Base {
                // @Test void comment() {}
                String text = "@Test void string() {" + '"';
                @ParameterizedTest @ValueSource(ints = {1}) void each(int i) {}
                @Nested class Inner { @Test void nested() {} }
                @Test @Tag("long") void soak() {}
            }""",
        )
        self.write(
            "target/ci/verify/m/target/surefire-reports/TEST-Another.xml",
            """<testsuite><testcase classname="ATest" name="inherited"/>
            <testcase classname="ATest" name="each(int)[1]"/>
            <testcase classname="ATest$Inner" name="nested"/></testsuite>""",
        )

    def test_only_the_release_requires_long_tests(self):
        self.shell(self.CHECK)
        self.assertIn("soak did not run", self.shell(self.CHECK + " --only long", 1))

    def test_a_skipped_test_is_named(self):
        self.write("target/ci/TEST-B.xml", '<testcase classname="B" name="b"><skipped/></testcase>')
        self.assertIn("B: b was skipped", self.shell(self.CHECK, 1))

    def test_each_forgotten_test_is_named(self):
        forgotten = {
            "m/src/test/java/TagTest.java": 'class TagTest { @Test @Tag("long") @Tag("heavy") void a() {} }',
            "m/src/test/java/Tests.java": "class Tests { @org.junit.jupiter.api.Test void a() {} }",
            "m/src/test/java/Soak.java": '@Tag("long") class Soak { @Test void a() {} }',
            "m/src/test/java/NoFailsafeIT.java": '@Tag("long") class NoFailsafeIT { @Test void a() {} }',
            "m/src/test/java/Child.java": "class Child extends Base {}",
            "m/src/test/java/Own.java": "@Test @interface Mine {} class Own { @Mine void a() {} }",
            "unlisted/src/test/java/BTest.java": '@Tag("long") class BTest { @Test void a() {} }',
            "console/test/misnamed.js": 'test("a", () => {});',
            "console/src/misplaced.spec.js": "",
            "clients/go/client_test.go": "func TestA(t *testing.T) {}",
            "clients/python/examples/test_a.py": "def test_a(): pass",
            "tests/compat/clients/two/main.py": "",
            "tests/compat/clients/one/extra.sh": "",
            "tests/e2e/run": "#!/bin/sh\n",
        }
        for name, text in forgotten.items():
            self.write(name, text)
        output = self.shell(self.CHECK, 1)
        for name in forgotten:
            self.assertIn(name, output)

        del forgotten["clients/go/client_test.go"]
        output = self.shell(self.CHECK + " --without console integration faults compat clients kubernetes e2e", 1)
        for name in forgotten:
            self.assertIn(name, output)

    def test_a_stage_that_was_left_out_excuses_only_its_own_tests(self):
        name = "tests/e2e/src/test/java/dev/store/e2e/AnIT.java"
        self.write(name, "class AnIT { @Test void a() {} }")
        self.shell(self.CHECK + " --without e2e")
        self.assertIn(name, self.shell(self.CHECK + " --without compat integration", 1))
        self.write(name, '@Tag("essential") class AnIT { @Test void a() {} }')
        self.assertIn(name, self.shell(self.CHECK + " --without e2e", 1))

    def test_a_slow_test_must_run_with_every_group(self):
        name = "tests/e2e/src/test/java/dev/store/e2e/SlowTest.java"
        self.write(name, '@Tag("slow") class SlowTest { @Test void a() {} }')
        self.shell(self.CHECK + " --without slow")
        self.assertIn(name, self.shell(self.CHECK + " --without integration e2e", 1))


class RunTest(Checkout):
    """Tests which stages .ci/run selects, with quick ones in place of the real ones."""

    def setUp(self):
        super().setUp()
        stages = """
            for name in "${stages[@]}"; do eval "stage_$name() { echo $name ran; }"; done
            job() { ${JOB:-true}; echo lint ran; }
            stage_lint() { begin lint-java job; }
            stage_essential() { finish lint-java; echo essential ran; }
            """
        self.replace_stages(".ci/run", "left_out=()", stages)

    def test_the_files_of_a_commit_select_one_of_three_groups_which_cover_all_stages(self):
        selections = set()
        for number in range(100):
            self.write("file", str(number))
            self.commit()
            stages = self.ran(".ci/run")
            self.commit()
            self.assertEqual(self.ran(".ci/run"), stages)
            selections.add(frozenset(stages))
            if len(selections) == 3:
                break
        self.assertEqual(frozenset.intersection(*selections), {"verify", "lint", "slow", "essential", "report"})
        self.assertEqual(frozenset.union(*selections), set(self.shell(".ci/run --list").split()))

    def test_all_runs_and_times_every_stage(self):
        output = self.shell(".ci/run --all")
        for stage in self.shell(".ci/run --list").split():
            self.assertRegex(output, rf"(?s){stage} ran.*== {stage} +\d+ s")

    def test_a_failure_in_the_background_fails_its_stage(self):
        self.assertIn("lint failed", self.shell("JOB=false .ci/run", 1))


class ReleaseTest(Checkout):
    """Tests how .ci/release resumes, with two quick stages in place of the real ones."""

    def setUp(self):
        super().setUp()
        stages = """
            stages=(first second)
            stage_first() { ${FIRST:-true}; echo first ran; }
            stage_second() { echo second ran; }
            """
        self.replace_stages(".ci/release", 'select_stages "$@"', stages)

    def test_only_a_failed_stage_is_repeated_and_keeps_its_seed_and_log(self):
        self.assertEqual(self.ran("FIRST=false .ci/release", 1), ["second"])
        self.assertEqual(self.ran(".ci/release"), ["first"])
        self.assertEqual(self.ran(".ci/release"), [])
        failed, passed = self.shell("grep -o 'seed [0-9]*' target/release/first/*/log").splitlines()
        self.assertEqual(failed, passed)

    def test_a_named_stage_runs_again_and_can_lose_its_pass(self):
        self.shell(".ci/release")
        self.commit()
        self.assertEqual(self.ran("FIRST=false .ci/release first", 1), [])
        self.assertEqual(self.ran("git checkout -q . && .ci/release"), ["first"])

    def test_a_change_of_the_product_starts_again(self):
        self.shell(".ci/release")
        for name in ("m/src/main/java/A.java", "m/pom.xml", "bin/store", "new/docs/a b"):
            self.write(name, "changed")
            self.commit()
            self.assertEqual(self.ran(".ci/release"), ["first", "second"], name)

    def test_a_fix_repeats_the_stages_that_it_can_affect_with_the_same_seed(self):
        self.write(".ci/release-scopes.txt", "a/b/ second\n\n# comment\na/|[.]ci/ none\n")
        self.commit()
        self.shell(".ci/release")
        passed_at = self.shell("git rev-parse --short=8 HEAD").strip()
        for change, repeated in (
            ("mkdir -p a/b; touch a/c", []),
            ("touch a/b/c", ["second"]),
            ("rm a/b/c", ["second"]),
        ):
            self.shell(change)
            self.commit()
            self.assertEqual(self.ran(".ci/release"), repeated, change)
        self.assertRegex(self.shell(".ci/release"), rf"first +passed in \d+ s at {passed_at}")
        self.assertEqual(len(set(self.shell("grep -roh 'seed [0-9]*' target/release").splitlines())), 1)

    def test_the_real_scopes_name_real_stages(self):
        real = Path(__file__).resolve().parent
        stages = ["none", *subprocess.check_output([real / "release", "--list"], text=True).split()]
        for line in re.findall(r"(?m)^[^#\n].*", (real / "release-scopes.txt").read_text()):
            _, affected = line.split()
            for pattern in re.split(r"\|(?![^(]*\))", affected):
                self.assertTrue(any(re.fullmatch(pattern, stage) for stage in stages), line)

    def test_a_clone_continues_with_the_committed_outcomes_and_the_same_seed(self):
        self.shell("FIRST=false .ci/release", 1)
        self.commit()
        self.assertEqual(self.ran("git clone -q . target/clone && target/clone/.ci/release"), ["first"])
        logs = "target/release/first/*/log target/clone/target/release/first/*/log"
        here, there = self.shell(f"grep -oh 'seed [0-9]*' {logs}").splitlines()
        self.assertEqual(here, there)

    def test_a_changed_checkout_earns_no_pass(self):
        self.assertEqual(self.ran("FIRST='touch change' .ci/release", 1), ["first"])
        self.assertEqual(self.ran(".ci/release", 1), [])
        self.assertEqual(self.ran("rm change && .ci/release"), ["first", "second"])

    def test_seeded_bugs_skips_the_caught_ones_until_all_are_caught(self):
        script = self.root / ".ci/release"
        stub = """stages=(seeded-bugs); jepsen() { echo "$4 ran"; echo -e "$OUT"; [[ $OUT != *MISSED* ]]; }"""
        script.write_text(script.read_text().replace("stages=(first second)", stub))
        self.commit()

        def selected(output, exit_code):
            (pattern,) = self.ran(f"OUT='{output}' .ci/release seeded-bugs", exit_code)
            return [name for name in ("a", "a-b") if re.fullmatch(pattern, name)]

        self.assertEqual(selected(r"caught a\nMISSED a-b\n1 of 2 seeded bugs caught", 1), ["a", "a-b"])
        self.assertEqual(selected(r"caught a-b\n1 of 1 seeded bugs caught", 0), ["a-b"])
        self.assertEqual(selected("", 0), ["a", "a-b"])

    def test_a_typo_lists_the_stages(self):
        self.assertIn("first second", self.shell(".ci/release frist", 2))
        self.assertIn("verify lint", self.shell(".ci/run lint verfy", 2))
