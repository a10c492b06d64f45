# Part of Raftlab, under the MIT License (see LICENSE).
"""Reads CMake's presets, for decisions that come before CMake has configured a build."""

from __future__ import annotations

import contextlib
import json
from pathlib import Path
from typing import Any


def variable_of_preset(root: Path, preset: str, variable: str) -> str:
    """Returns the cache variable, or "". CMake itself reports a damaged file, an unknown preset or a cycle."""
    presets: dict[str, Any] = {}
    for name in ("CMakePresets.json", "CMakeUserPresets.json"):
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            presets |= {it["name"]: it for it in json.loads((root / name).read_bytes())["configurePresets"]}
    waiting = [preset]
    while waiting:
        fields = presets.pop(waiting.pop(0), {})
        if variable in fields.get("cacheVariables", {}):
            value = fields["cacheVariables"][variable]
            return str((value.get("value") if isinstance(value, dict) else value) or "")
        parents = fields.get("inherits", [])
        waiting[:0] = [parents] if isinstance(parents, str) else parents  # an earlier parent wins
    return ""
