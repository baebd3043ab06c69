"""The values of YAML with Spring profile documents. `ProfileDocuments` in the Java client has the same rules."""

import re
from typing import Any

_PARENT = "spring.config.activate."
_CONDITION = re.compile(r"spring\.(profiles|config\.activate\.on(profile|cloudplatform))(\[[0-9]+])?")


def common_values(documents: list[Any]) -> dict[str, Any] | None:
    """Merges the documents without a condition. Returns None if there is no condition, or they cannot be merged."""
    if not all(isinstance(document, dict) for document in documents):
        return None
    common = [document for document in documents if not _has_condition(document, "")]
    values: dict[str, Any] = {}
    places: dict[str, tuple[dict[str, Any], str]] = {}
    merged = len(common) < len(documents) and all(_merge(document, "", values, places) for document in common)
    return values if merged else None


def _has_condition(mapping: dict[str, Any], prefix: str) -> bool:
    for key, value in mapping.items():
        name = prefix + key.lower().replace("-", "").replace("_", "")
        if isinstance(value, dict):
            if _PARENT.startswith(name + ".") and _has_condition(value, name + "."):
                return True
        elif value not in (None, "", []) and _CONDITION.fullmatch(name):
            return True
    return False


def _merge(
    source: dict[str, Any], prefix: str, target: dict[str, Any], places: dict[str, tuple[dict[str, Any], str]]
) -> bool:
    """`places` has the first position of each dotted name, because `a.b: 1` and `a: {b: 1}` are the same property."""
    for key, value in source.items():
        if isinstance(value, dict):
            merged = {} if target.get(key) is None else target[key]
            if not isinstance(merged, dict) or not _merge(value, f"{prefix}{key}.", merged, places):
                return False
            if merged or not value:
                target[key] = merged
        else:
            parent, first_key = places.setdefault(prefix + key, (target, key))
            if not isinstance(parent.get(first_key), dict):
                parent[first_key] = value
            elif value is not None:
                return False
    return True
