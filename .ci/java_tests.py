"""Finds the JUnit tests in Java sources, whether or not Maven compiles or selects them."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from pathlib import Path

TEST_ANNOTATIONS = {"Test", "ParameterizedTest", "RepeatedTest", "TestFactory", "TestTemplate"}
# A literal tag, which is kept, or else a comment, a text block, a string or a character.
TEXT = re.compile(
    r"""(Tag\("[\w-]+"\))|//[^\n]*|/\*.*?\*/|"{3}(?:\\.|[^\\])*?"{3}|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'""", re.DOTALL
)


@dataclass
class Declaration:
    """A class or a method. A class has its binary name, such as `dev.store.Outer$Inner`."""

    file: Path
    name: str
    annotations: set[str]
    tags: set[str]
    abstract: bool = False
    supertypes: list[str] = field(default_factory=list)
    methods: list[Declaration] = field(default_factory=list)


@dataclass
class JavaTest:
    """A test method of a concrete class, with the tags that it has or inherits."""

    file: Path
    class_name: str
    method: str
    tags: set[str]


def blocks(source: str) -> Iterator[tuple[int, str, set[str]]]:
    """Yields each block's depth, the text before its brace without the content of parentheses, and its tags."""
    depth = parentheses = 0
    header = ""
    tags: set[str] = set()
    for token in re.split(r"([(){};])", TEXT.sub(lambda match: match[1] or " ", source)):
        parentheses -= token == ")"
        if parentheses:
            if re.search(r"[@.]Tag\($", header) or token.startswith('"'):
                tags.add(token.strip('"'))
        elif token in ("{", "}", ";"):
            if token == "{":
                yield depth, header, tags
            depth += (token == "{") - (token == "}")
            header, tags = "", set()
        else:
            header += token
        parentheses += token == "("


def classes_in(file: Path) -> Iterator[Declaration]:
    source = file.read_text(encoding="utf-8")
    package = re.search(r"^package ([\w.]+);", source, re.MULTILINE)
    enclosing: list[Declaration] = []
    for depth, header, tags in blocks(source):
        del enclosing[depth:]
        if depth > len(enclosing):
            continue
        annotations = set(re.findall(r"@(?:\w+\.)*(\w+)", header))
        if match := re.search(r"(?<![\w.])(?:class|interface|record|enum)\s+(\w+)(.*)", header, re.DOTALL):
            prefix = f"{package[1]}." if package else ""
            if enclosing:
                prefix = enclosing[-1].name + "$"
                tags |= enclosing[-1].tags
            abstract = bool(re.search(r"\b(abstract|interface)\b", header))
            supertypes = re.findall(r"\w+", re.sub(r"(?s)<.*?>|\bpermits\b.*", " ", match[2]))
            enclosing.append(Declaration(file, prefix + match[1], annotations, tags, abstract, supertypes))
            yield enclosing[-1]
        elif enclosing and (names := re.findall(r"(\w+)\s*\(", header)):
            enclosing[-1].methods.append(Declaration(file, names[-1], annotations, tags))


def java_tests(files: Iterable[Path]) -> Iterator[JavaTest]:
    classes = [found for file in files for found in classes_in(file)]
    by_simple_name: dict[str, list[Declaration]] = {}
    for found in classes:
        by_simple_name.setdefault(re.split(r"[.$]", found.name)[-1], []).append(found)
    composed = {name for name, same in by_simple_name.items() if same[0].annotations & TEST_ANNOTATIONS}

    for found in classes:
        if found.abstract:
            continue
        hierarchy = [found]
        for member in hierarchy:
            for name in member.supertypes:
                candidates = [other for other in by_simple_name.get(name, []) if other not in hierarchy]
                hierarchy += [other for other in candidates if other.file.parent == member.file.parent] or candidates
        tags = {tag for member in hierarchy for tag in member.tags}
        for member in hierarchy:
            for method in member.methods:
                if method.annotations & (TEST_ANNOTATIONS | composed):
                    yield JavaTest(found.file, found.name, method.name, tags | method.tags)
