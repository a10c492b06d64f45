# Part of Raftlab, under the MIT License (see LICENSE).
"""All that the tools in Python know about the layout of a folder of grades. grading/gradebook/store/store.h explains it."""

from __future__ import annotations

import contextlib
import json
from pathlib import Path
from typing import Any

# The formats of grades.json which list the students as today. The last is today's (grading/reports/exports/grade_json.cc).
CLASS_SCHEMAS = [f"raftlab-class-{number}" for number in range(4, 13)]
# From this format on, each result is in received/SUBMISSION/STAGE-DIGEST.
_SCHEMAS_WITH_RECEIVED = CLASS_SCHEMAS[CLASS_SCHEMAS.index("raftlab-class-7"):]


def read_class(grades: Path) -> Any:
    return json.loads((grades / "grades.json").read_bytes())


def homes_in(grades: Path) -> Path:
    """Has a folder for each student."""
    return grades / "submissions"


def planned_stages(grades: Path) -> str:
    """grading/parts.cc writes the plan."""
    with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
        return str(json.loads((grades / "parts/plan.json").read_bytes())["stages"])
    return ""


def stored_stages(grades: Path) -> list[str] | None:
    """Returns None if the folder has another format, or one that cannot be read."""
    try:
        if homes_in(grades).exists() and read_class(grades)["schema"] not in _SCHEMAS_WITH_RECEIVED:
            return None
    except (OSError, ValueError, KeyError, TypeError):
        return None
    return sorted({result.name.partition("-")[0] for result in grades.glob("received/*/*-*")})
