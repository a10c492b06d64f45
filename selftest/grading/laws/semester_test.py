# Part of Raftlab, under the MIT License (see LICENSE).
"""The laws say little about a class in which nothing happens, so the semesters must be eventful."""

import csv
from collections import Counter

from law import Law, steps_of
from semester import Semester

from selftest.counted import at_least


class Semesters(Law):
    def test_scores_differ_and_lateness_costs_points_and_free_days(self):
        rows = []
        for seed in self.seeds:
            self.grader.restore(steps_of(self.grader, seed)[-1].state)
            rows += csv.DictReader(self.grader.run(["export", "breakdown", "grades"]).stdout.splitlines())
        for column, fewest in (("earned", 2), ("score", 3)):
            at_least(fewest, {row[column] for row in rows if float(row[column] or 0) > 0})
        at_least(1, (row for row in rows if float(row["late penalty"] or 0) < 0))
        at_least(1, (row for row in rows if float(row["free days"] or 0) > 0))

    def test_platforms_differ_and_uploads_and_commands_share_their_seconds(self):
        semesters = [Semester(seed) for seed in self.seeds]
        at_least(5 if self.is_long else 3, {it.platform for semester in semesters for it in semester.gradings})
        commands = Counter((semester.seed, it.time) for semester in semesters for it in semester.gradings)
        uploads = Counter((semester.seed, upload.student, upload.time) for semester in semesters
                          for upload in {upload for it in semester.gradings for upload in it.uploads})
        for counts in (commands, uploads):
            at_least(1, (second for second, count in counts.items() if count > 1))
