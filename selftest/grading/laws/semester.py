# Part of Raftlab, under the MIT License (see LICENSE).
"""Draws a semester from a seed: the class, its uploads, the staff's tables and commands, and their mistakes."""

from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from random import Random

from platforms import PLATFORMS, Student, Upload
from solutions import SOLUTIONS, Files

DEADLINES = {"1A": datetime(2025, 10, 1, 23, 59, 59, tzinfo=UTC), "1B": datetime(2025, 10, 3, 23, 59, 59, tzinfo=UTC)}
END = datetime(2025, 11, 1, tzinfo=UTC)
MISTAKES = ["stray download", "wrong stages", "wrong time", "regrade with other seeds", "download with other seeds"]
COURSE_WITH_MARKS = """name = "Systems"
time_zone = "UTC"
[stages]
1A = 50
1B = 50
[[assignments]]
name = "Server"
stages = ["1A"]
parts = [{ name = "design", points = 10 }]
"""

STUDENTS = [Student("Ada", "Quill", 4001), Student("Bob", "Reed", 4002), Student("Cyd", "Moss", 4003)]
# There are few possible times, so many uploads share their second.
_PUNCTUAL = [timedelta(hours=-5), timedelta(0)]
_LATE = [timedelta(seconds=1), timedelta(days=2), timedelta(days=4)]
_OTHER_SEEDS = "7..7"
_ADJUSTMENTS = ["+5", "-10", "-20%", "set 70", "ok", "excused"]


@dataclass(frozen=True)
class Grading:
    """One `grade` command, and what the staff do to prepare it."""

    time: datetime
    stages: str
    platform: str = ""  # empty for a regrade of the stored files
    folder: str = ""    # for the download
    uploads: list[Upload] = field(default_factory=list)
    collected: datetime | None = None
    seeds: str = "1"  # empty leaves the choice to the folder
    rows: list[tuple[str, str]] = field(default_factory=list)  # each with the name of its table

    def has_command_of(self, other: "Grading") -> bool:
        return replace(self, time=other.time, uploads=other.uploads, rows=other.rows) == other

    @property
    def has_decision(self) -> bool:
        """Unlike an extension, such a row is about one version of the work."""
        return any(table == "adjustments.csv" or row.startswith("handed in") for table, row in self.rows)


class Semester:
    def __init__(self, seed: int) -> None:
        self.seed = seed
        self._random = random = Random(f"semester {seed}")
        self._upload_count = 0
        self.tables = self._draw_tables()
        # The platforms take turns, so that a few semesters have them all.
        names = list(PLATFORMS)
        platforms = [names[(2 * seed + place) % len(names)] for place in range(len(DEADLINES))]
        gradings = [grading for stage, platform in zip(DEADLINES, platforms)
                    for grading in self._draw_assignment(stage, platform)]
        self.gradings = sorted(gradings, key=lambda grading: grading.time)
        if random.random() < 0.3:  # an older download turns up at the end
            self.gradings.append(replace(self.gradings.pop(0), time=self.gradings[-1].time))

    def draw_mistake(self, kind: str, random: Random, done: int) -> Grading:
        """The mistake follows the first `done` gradings, in the same second as the last of them."""
        time = self.gradings[done - 1].time
        model = random.choice(self.gradings[:done + 1])
        model = replace(model, time=time, rows=[], folder=random.choice([model.folder, "other"]))
        if kind == "regrade with other seeds":
            return Grading(time, self.gradings[done - 1].stages, seeds=_OTHER_SEEDS)
        if kind == "download with other seeds":  # it lacks some students
            first = min(self.gradings[:done], key=lambda grading: len(grading.uploads))
            return replace(first, time=time, rows=[], seeds=_OTHER_SEEDS)
        if kind == "wrong stages":
            return replace(model, stages="1B" if model.stages == "1A" else "1A")
        if kind == "wrong time":
            platform = random.choice(["folders", "git"])
            return replace(model, platform=platform, collected=time - timedelta(days=random.choice([1, 9])))
        # Another class has the same students, as in a trial with last year's work.
        uploads = [replace(upload, number=upload.number + 500, solution=_draw_solution(random))
                   for upload in model.uploads]
        return replace(model, platform=random.choice(list(PLATFORMS)), uploads=uploads)

    def _draw_tables(self) -> Files:
        random = self._random
        roster = ["Student,ID,SIS User ID,SIS Login ID,Section,Lab 1A (501),Lab 1B (502)",
                  "    Points Possible,,,,,20.00,50.00",
                  *(f'"{it.last}, {it.first}",{it.id},00{it.id},{it.login},S1,{random.choice(["", "", "", "19"])},'
                    for it in STUDENTS)]
        deadlines = ["what,submission,value",
                     *(f"{stage},,{time:%Y-%m-%d %H:%M}" for stage, time in DEADLINES.items()),
                     f"percent a day,,{random.choice([10, 12.5, 20])}", f"free days,,{random.choice([0, 1, 1, 3])}",
                     f"free days order,,{random.choice(['deadline', 'protect-total'])}"]
        if random.random() < 0.3:
            deadlines.append(f"last day 1A,,{DEADLINES['1A'] + timedelta(days=3):%Y-%m-%d}")
        return {"roster.csv": "\n".join(roster) + "\n", "deadlines.csv": "\n".join(deadlines) + "\n",
                "course.key": random.randbytes(32).hex() + "\n"}

    def _draw_uploads(self, stage: str, students: list[Student], delays: list[timedelta]) -> list[Upload]:
        random = self._random
        uploads = []
        for student in students:
            self._upload_count += 1
            delay = random.choice(delays)
            uploads.append(Upload(9000 + self._upload_count, student, _draw_solution(random), stage,
                                  DEADLINES[stage] + delay, is_late=delay > timedelta(0),
                                  is_draft=random.random() < 0.15))
        numbers = [upload.number for upload in uploads]
        uploads.sort(key=lambda upload: upload.time)
        return [replace(upload, number=number) for upload, number in zip(uploads, numbers)]

    def _draw_assignment(self, stage: str, platform: str) -> list[Grading]:
        """The staff download an assignment at its deadline, and again when the late work is in."""
        random = self._random
        absent, *present = random.sample(STUDENTS, len(STUDENTS))
        punctual = self._draw_uploads(stage, present, _PUNCTUAL)
        # A student may upload twice in one second, also in the second of their punctual upload.
        senders = random.choices([absent, *present], [6, 1, 1]) + random.choices(STUDENTS, k=random.randint(1, 2))
        later = self._draw_uploads(stage, senders, [timedelta(0), *_LATE, *_LATE])
        stages = random.choice(["1B", "1B", "1B", "1A,1B"]) if stage == "1B" else stage
        # The late work of both assignments is graded in the same second.
        times = [DEADLINES[stage] + timedelta(seconds=1), DEADLINES["1B"] + timedelta(days=5)]
        gradings = []
        for number, (time, uploads) in enumerate(zip(times, [punctual, punctual + later])):
            # Late work may also come by mail.
            used = "folders" if number > 0 and random.random() < 0.15 else platform
            is_dated = used == "folders" and random.random() < 0.7
            gradings.append(Grading(time, stages, used, random.choice(["downloads", f"{stage}-{number}"]), uploads,
                                    collected=uploads[-1].time if is_dated else None, rows=self._draw_rows(stage)))
        return gradings

    def _draw_rows(self, stage: str) -> list[tuple[str, str]]:
        random = self._random
        login = random.choice(STUDENTS).login
        time = f"{DEADLINES[stage] + timedelta(days=random.randint(1, 5)):%Y-%m-%d %H:%M}"
        rows = [("deadlines.csv", f"{stage},{login},{time}"), ("deadlines.csv", f"handed in {stage},{login},{time}"),
                ("adjustments.csv", f"{login},{stage},{random.choice(_ADJUSTMENTS)}")]
        return [random.choice(rows)] if random.random() < 0.5 else []


def _draw_solution(random: Random) -> str:
    return random.choices(list(SOLUTIONS), [3, 3, 3, 1, 1])[0]
