# Part of Raftlab, under the MIT License (see LICENSE).
"""The page with the exercises of a stage: the viewer's page, and exercise.js on top of it."""

import base64
import hashlib
import json
import os
from collections.abc import Iterable
from pathlib import Path

from handout.files import write_whole
from handout.labs import Lab, lab_of, load_labs, stages_of
from handout.layout import place_of
from handout.usage_error import say
from tools.practice.exercises import Search
from tools.practice.programs import Json, build_of
from tools.practice.recording import DATA

_HERE = Path(__file__).parent
# Exercises depend on these folders, and on those of their labs.
_COMMON = ("labgob", "report", "sim", "labrpc", "linearizability", "tests/harness", "tests/cluster", "tests/oracles")


def pages_of(root: Path, stages: Iterable[str]) -> dict[str, str]:
    """Maps each of these stages that has exercises to their page. The own labs of a course have none."""
    if os.environ.get("LAB_NO_PRACTICE"):
        return {}
    labs = load_labs(root)
    stages = [stage for stage in stages if stage in stages_of(labs)]
    made = {stage: exercises_of(lab_of(stage, labs), stage) for stage in stages}
    return {stage: page_of(stage, it["viewer"], it["exercises"]) for stage, it in made.items() if it["exercises"]}


def exercises_of(lab: Lab, stage: str) -> Json:
    """Takes them from the cache, unless a source has changed."""
    path, digest = build_of(lab.root).parent / "practice" / f"{stage}.json", _digest_of(lab)
    try:
        cached: Json = json.loads(path.read_bytes())
        if cached["digest"] == digest:
            return cached
    except (OSError, ValueError, KeyError):
        pass
    say(f"making the exercises of {stage} from known bugs; the first time, this may take minutes")
    search = Search(lab, stage)
    made = {"digest": digest, "exercises": search.exercises(), "viewer": DATA.sub("", search.page)}
    write_whole(path, json.dumps(made).encode())
    return made


def page_of(stage: str, viewer: str, exercises: list[Json]) -> str:
    # A look at the page's source must not spoil an exercise.
    exercises = [it | {"answer": base64.b64encode(json.dumps(it["answer"]).encode()).decode()} for it in exercises]
    data = json.dumps({"stage": stage, "exercises": exercises}, separators=(",", ":")).replace("<", "\\u003c")
    before, _, scripts = DATA.sub("", viewer).partition("<script>\n")
    style, first, last = ((_HERE / name).read_text(encoding="utf-8") for name in ("exercise.css", "choose.js", "exercise.js"))
    return (before.replace("</style>", f"{style}</style>")
            + f'<script type="application/json" id="exercises">{data}</script>\n<script>\n{first}</script>\n<script>\n'
            + scripts.replace("</script>", f"{last}</script>"))


def _digest_of(lab: Lab) -> str:
    folders = [*_COMMON, *(f"{top}{folder}" for folder in (lab.folder, *lab.builds_on) for top in ("", "tests/", "handout/skeletons/"))]
    digest = hashlib.sha256()
    for path in [*sorted(_HERE.glob("*.py")), *(path for folder in folders for path in sorted(place_of(lab.root, folder).rglob("*")))]:
        if path.is_file() and "variants" not in path.parts:
            digest.update(path.name.encode() + hashlib.sha256(path.read_bytes()).digest())
    return digest.hexdigest()
