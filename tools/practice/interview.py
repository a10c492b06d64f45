# Part of Raftlab, under the MIT License (see LICENSE).
"""`./lab interview`: writes a sheet for each student, and one with its answers."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from handout.labs import Lab, load_labs
from handout.output_folder import OutputFolder
from handout.usage_error import Misuse, Progress, say
from tools.practice.material import notes_of
from tools.practice.moments import moments_of
from tools.practice.programs import NoBuild, Programs
from tools.practice.sheets import Interview, Sheets
from tools.practice.students import Grades, Student

_FEWEST = 3  # moments of a whole sheet


def interview(lab: Lab, stage: str, grades: Grades, out: Path, jobs: int, options: list[str]) -> None:
    if not notes_of(lab).moments:
        stages = [name for other in load_labs(lab.root) if notes_of(other).moments for name in other.stages]
        raise Misuse(f"there are no questions for an interview about lab {lab.name}. These stages have some: {' '.join(stages)}.")
    if not any((grades.home_of(student) / "files" / stage).is_dir() for student in grades.students):
        raise Misuse(f"{grades.folder} has no graded files of {stage}; type ./lab grade with --stages {stage} first.")
    programs, sheets = Programs(lab), Sheets(lab, stage)
    programs.make("judge")

    def prepare(student: Student) -> Interview:
        home = grades.home_of(student)
        if not (home / "files" / stage).is_dir():
            return Interview(student, home, [], f"No files were submitted for {stage}, so there are no runs to talk about.")
        try:
            with programs.submission(home, stage, *options) as tester:
                moments = moments_of(lab, stage, tester, f"{student.id} {stage}")
        except NoBuild:
            return Interview(student, home, [], "The code does not build, so there are no runs to talk about. The grade's report has the reason.")
        remark = f"The runs of this code reach {'only a few' if moments else 'none'} of the situations for an interview. The grade's report shows how they end."
        return Interview(student, home, moments, "" if len(moments) >= _FEWEST else remark)

    done = []
    pool = ThreadPoolExecutor(jobs)
    try:
        with Progress("compiling and running the students' code", len(grades.students)) as progress:
            for one in pool.map(prepare, grades.students):
                done.append(one)
                progress.done += 1
                print(f"{one.student.id}: {one.remark or f'{len(one.moments)} moments'}", flush=True)
    finally:
        pool.shutdown(cancel_futures=True)
    files = {}
    for name, with_answers in (("sheets", False), ("answers", True)):
        for one in done:
            files[f"{name}/{one.student.id}.html"] = sheets.page([one], with_answers).encode()
        files[f"{name}.html"] = sheets.page(done, with_answers).encode()
    OutputFolder(out).write(files, private=True)
    say(f"print {out}/sheets.html for the students, and {out}/answers.html for the assistants. "
        "The folders beside them have a page for each student.")
